import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseResults, type Result, type Results } from '../../../../scripts/testing/results.ts';
import type { TestFile } from '../../../../scripts/testing/suites.ts';

export function toResults(...results: (TestFile & Partial<Result>)[]): Results {
  const usual = {
    outcome: 'passed',
    commit: 'c0ffee0000',
    tree: 't',
    at: '2026-01-01T00:00:00Z',
    tests: 1,
    seconds: 1,
  };
  return parseResults(results.map((result) => JSON.stringify({ ...usual, ...result })).join('\n'));
}

export function createFolder(files: Record<string, string>) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'thb-runner-'));
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(folder.path, path)), { recursive: true });
    writeFileSync(join(folder.path, path), text);
  };
  for (const [path, text] of Object.entries(files)) write(path, text);
  return { ...folder, write };
}
