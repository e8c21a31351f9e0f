import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DefaultLogger, type LogEntry } from '@temporalio/worker';
import { expect, onTestFinished, test } from 'vitest';
import { bundleOurWorkflows } from '../../../worker/bundle-workflows.ts';

test('bundleOurWorkflows: a converter that cannot be bundled is an error, and the log of the worker says why', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'converter-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const payloadConverterPath = join(folder, 'converter.js');
  await writeFile(payloadConverterPath, "export { payloadConverter } from './missing-part.js';");
  const lines: LogEntry[] = [];
  const logger = new DefaultLogger('INFO', (line) => lines.push(line));
  const outcome = await bundleOurWorkflows(logger, { payloadConverterPath }).then(() => 'bundled', String);
  expect(outcome).toMatch(/Webpack finished with errors/);
  expect(lines.map(({ message }) => message).join('\n')).toContain('missing-part.js');
  expect(lines.map(({ level }) => level)).not.toContain('INFO');
}, 60_000);
