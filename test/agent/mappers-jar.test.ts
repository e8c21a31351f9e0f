import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';

const COMMITTED_JAR = new URL('../../activities/hbase/agent/mappers.jar', import.meta.url);

test('the committed jar is what its sources compile to', async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'thb-mappers-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const built = path.join(folder, 'built.jar');
  await runProgramOrFail([process.execPath, 'scripts/build-mappers.mjs', built], { timeoutMs: 300_000 });
  const isSame = (await readFile(built)).equals(await readFile(COMMITTED_JAR));
  expect(isSame, 'mappers.jar is out of date: run `node scripts/build-mappers.mjs`').toBe(true);
});
