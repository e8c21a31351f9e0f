/** What the test runners ask Git. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { ROOT } from './suites.ts';

/** The record and the pages that are generated from it cannot be part of what a result is valid for. */
const NOT_TESTED = new Set([
  'test/results.jsonl',
  'docs/compatibility.md',
  'docs/transcripts.json',
  'README.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
]);

export interface Checkout {
  commit: string;
  /** A digest of all tested files. Commits that differ only in the record or in README have the same one. */
  tree: string;
  /** Tested files that differ from the commit, or that it does not have. */
  uncommitted: string[];
}

/** Returns undefined outside of a clone, such as in an unpacked archive. */
export function readCheckout(root = ROOT): Checkout | undefined {
  const commit = findCommit('HEAD', root);
  if (commit === undefined) return undefined;
  const entries = listLines(['ls-tree', '-r', '-z', 'HEAD'], root).filter((entry) =>
    isTested(entry.split('\t')[1] ?? ''),
  );
  const tree = createHash('sha256').update(entries.join('\n')).digest('hex').slice(0, 12);
  return { commit, tree, uncommitted: listChanges('HEAD', root).filter(isTested) };
}

/** The first 10 digits of the commit that a name stands for, if this clone has it. */
export function findCommit(name: string, root = ROOT): string | undefined {
  const args = ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`];
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.slice(0, 10) : undefined;
}

/** The files that differ between a commit and the working tree, including new and deleted ones. */
export function listChanges(commit: string, root = ROOT): string[] {
  return [
    ...listLines(['diff', '--name-only', '--no-renames', '-z', commit, '--'], root),
    ...listLines(['ls-files', '--others', '--exclude-standard', '-z'], root),
  ];
}

/** The files that the commits of the 24 hours up to the newest one have changed. */
export function listRecentChanges(root = ROOT): string[] {
  const newestSeconds = Number(runGit(['log', '-1', '--format=%ct'], root));
  const since = `--since=${new Date((newestSeconds - 24 * 3_600) * 1_000).toISOString()}`;
  return [...new Set(listLines(['log', since, '--format=', '--name-only', '--no-renames', '-z'], root))];
}

/** A file as the newest commit has it; empty if that commit lacks it. */
export function readCommitted(path: string, root = ROOT): string {
  return listLines(['ls-tree', '-z', 'HEAD', path], root).length === 0 ? '' : runGit(['show', `HEAD:${path}`], root);
}

const isTested = (path: string): boolean => !NOT_TESTED.has(path);

const listLines = (args: string[], root: string): string[] => runGit(args, root).split('\0').filter(Boolean);

const runGit = (args: string[], root: string): string =>
  execFileSync('git', ['--no-optional-locks', ...args], { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 });
