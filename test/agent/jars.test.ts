import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';

const AGENT = path.join(import.meta.dirname, '../../activities/hbase/agent');

test('the committed jars are what their sources compile to', async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'thb-jars-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await runProgramOrFail([process.execPath, 'scripts/build-jars.mjs', folder], { timeoutMs: 300_000 });
  for (const jar of ['mappers.jar', 'hold.jar']) {
    const isSame = (await readFile(path.join(folder, jar))).equals(await readFile(path.join(AGENT, jar)));
    expect(isSame, `${jar} is out of date: run \`node scripts/build-jars.mjs\``).toBe(true);
  }
});
