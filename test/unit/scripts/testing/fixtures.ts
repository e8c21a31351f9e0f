import { execFileSync } from 'node:child_process';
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

export function createClone(files: Record<string, string> = {}) {
  const folder = createFolder({ '.gitignore': '/report/\n', 'source.ts': '1', 'test/results.jsonl': '', ...files });
  const settings = ['user.name=test', 'user.email=test@example.org', 'commit.gpgSign=false'].flatMap((one) => [
    '-c',
    one,
  ]);
  const git = (...args: string[]) =>
    execFileSync('git', [...settings, ...args], { cwd: folder.path, encoding: 'utf8' });
  /** Changes these files, commits everything, and returns the commit as a result names it. */
  const commit = (...paths: string[]) => {
    for (const path of paths) folder.write(path, crypto.randomUUID());
    git('add', '-A');
    git('commit', '--allow-empty', '-qm', 'change');
    return git('rev-parse', 'HEAD').slice(0, 10);
  };
  git('init', '-q');
  return { ...folder, commit, firstCommit: commit() };
}
