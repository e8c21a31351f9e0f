/** What the test runners ask Git. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { selectPagesRead } from './pages-read.ts';
import { ROOT, type TestFile } from './suites.ts';

/** Recording a result changes these files, so no result can belong to them. */
const WRITTEN_BY_VERIFY = new Set(['test/results.jsonl', 'docs/compatibility.md']);

const isPage = (path: string): boolean => path.startsWith('docs/') || path.endsWith('.md');

export interface Checkout {
  commit: string;
  /** A digest of the code, tests included. Commits that differ only in docs or in the record have the same one. */
  tree: string;
  /** Files of code that differ from the commit, or that it does not have. */
  uncommitted: string[];
  /** Git's entry of each committed page, by its path. */
  pages: ReadonlyMap<string, string>;
  uncommittedPages: string[];
}

/** What a result belongs to. */
export interface Digests {
  /** Of the code. */
  tree: string;
  /** Of the pages that the test reads, if it reads any. */
  pages?: string;
}

/** Returns undefined outside of a clone, such as in an unpacked archive. */
export function readCheckout(root = ROOT): Checkout | undefined {
  const commit = findCommit('HEAD', root);
  if (commit === undefined) return undefined;
  const entries = listLines(['ls-tree', '-r', '-z', 'HEAD'], root)
    .map((entry) => [entry.slice(entry.indexOf('\t') + 1), entry] as const)
    .filter(([path]) => !WRITTEN_BY_VERIFY.has(path));
  const changes = listChanges('HEAD', root).filter((path) => !WRITTEN_BY_VERIFY.has(path));
  return {
    commit,
    tree: toDigest(entries.filter(([path]) => !isPage(path)).map(([, entry]) => entry)),
    uncommitted: changes.filter((path) => !isPage(path)),
    pages: new Map(entries.filter(([path]) => isPage(path))),
    uncommittedPages: changes.filter(isPage),
  };
}

/** Returns undefined if the code, or a page that the test reads, is not committed. */
export function getDigests(test: TestFile, checkout: Checkout): Digests | undefined {
  const { tree, uncommitted, pages, uncommittedPages } = checkout;
  if (uncommitted.length > 0 || selectPagesRead(test, uncommittedPages).length > 0) return undefined;
  const read = selectPagesRead(test, [...pages.keys()]);
  return read.length === 0 ? { tree } : { tree, pages: toDigest(read.map((path) => pages.get(path))) };
}

export const isSameDigests = (a: Digests, b: Digests | undefined): boolean => a.tree === b?.tree && a.pages === b.pages;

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

/** The files that differ between two commits. */
export function listChangesBetween(from: string, to: string, root = ROOT): string[] {
  return listLines(['diff', '--name-only', '--no-renames', '-z', from, to, '--'], root);
}

/** The first 10 digits of each commit that leads from this one to the checkout, the oldest first. */
export function listCommitsAfter(commit: string, root = ROOT): string[] {
  const lines = runGit(['rev-list', '--first-parent', '--reverse', `${commit}..HEAD`], root).split('\n');
  return lines.filter(Boolean).map((line) => line.slice(0, 10));
}

/** A file as the newest commit has it; empty if that commit lacks it. */
export function readCommitted(path: string, root = ROOT): string {
  return listLines(['ls-tree', '-z', 'HEAD', path], root).length === 0 ? '' : runGit(['show', `HEAD:${path}`], root);
}

const toDigest = (entries: readonly (string | undefined)[]): string =>
  createHash('sha256').update(entries.join('\n')).digest('hex').slice(0, 12);

const listLines = (args: string[], root: string): string[] => runGit(args, root).split('\0').filter(Boolean);

const runGit = (args: string[], root: string): string =>
  execFileSync('git', ['--no-optional-locks', ...args], { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 28 });
