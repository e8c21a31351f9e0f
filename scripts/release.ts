/**
 * Releases a commit. That commit's own code writes the data against which later versions are tested for compatibility:
 * stored data and workflow histories. Checksums keep this data from being changed afterwards.
 *
 * npm run release -- <commit>
 *
 * The version is that of the commit's package.json. The last result of every test file must be a pass, of any age. Each
 * step skips what exists, so run it again after a failure. It tags the commit, and commits nothing.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { addSeal } from '../test/releases/seals.ts';
import { CHECKSUMS, sha256, STORED_FOLDER } from '../test/releases/stored-data.ts';
import { RELEASES } from '../test/support/releases.ts';
import { type NewRelease, toNextVersion, withDatedChangelog, withRelease, withVersion } from './release/edits.ts';
import { ensureTags } from './release/tags.ts';
import { readCommit } from './testing/checkout.ts';
import { readResults, updateRecord } from './testing/results.ts';
import { listTestFiles, ROOT } from './testing/suites.ts';
import { listGaps } from './testing/verdicts.ts';

const MAX_LISTED_GAPS = 20;

const runGit = (...args: string[]): string =>
  execFileSync('git', args, { cwd: ROOT, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();

function refuse(message: string): never {
  console.error(`release: ${message}`);
  process.exit(2);
}

function readRelease(name: string): NewRelease {
  const [commit = '', date = ''] = findInHistory(name);
  const { version } = JSON.parse(runGit('show', `${commit}:package.json`)) as { version: string };
  const released = (RELEASES as Record<string, string>)[version];
  if (released !== undefined && released !== commit)
    refuse(`the package.json of ${name} says ${version}, which was released as ${released}. A release never changes.`);
  return { version, commit, date };
}

/**
 * Returns the commit's hash and date. It must be an ancestor of HEAD: tests unpack each release, so every clone of this
 * branch needs it.
 */
function findInHistory(name: string): string[] {
  try {
    const commit = runGit('rev-parse', '--verify', '--end-of-options', `${name}^{commit}`);
    runGit('merge-base', '--is-ancestor', commit, 'HEAD');
    return [commit, runGit('log', '-1', '--format=%cs', commit)];
  } catch (error) {
    return refuse(`"${name}" is not a commit in the history of this branch. ${(error as Error).message.trim()}`);
  }
}

/**
 * Refuses the release if a test file has failed or has never run, according to test/results.jsonl and to the runs in
 * this clone. Then it writes those results into test/results.jsonl.
 */
function recordResultsOrRefuse({ commit }: NewRelease): void {
  const files = listTestFiles();
  const gaps = listGaps(files, { results: readResults(), checkout: readCommit(commit) });
  if (gaps.length > 0)
    refuse(
      [
        `${gaps.length} test files of ${commit.slice(0, 10)} have failed or have never run. Run them with \`npm run verify\`.`,
        ...gaps.slice(0, MAX_LISTED_GAPS),
        ...(gaps.length > MAX_LISTED_GAPS ? [`and ${gaps.length - MAX_LISTED_GAPS} more`] : []),
      ].join('\n  '),
    );
  updateRecord(files);
  runScript('scripts/generate-docs.mjs');
}

function edit(file: string, change: (text: string) => string): void {
  writeFileSync(path.join(ROOT, file), change(readFileSync(path.join(ROOT, file), 'utf8')));
}

/** Runs a script in a new process, since this process loaded `RELEASES` before the new release was added to it. */
function runScript(file: string, ...args: string[]): void {
  console.log(`release: node ${[file, ...args].join(' ')}`);
  execFileSync(process.execPath, [file, ...args], { cwd: ROOT, stdio: 'inherit' });
}

function sealStoredData({ version }: NewRelease): void {
  const checksums = path.join(STORED_FOLDER, version, CHECKSUMS);
  if (!existsSync(checksums)) {
    // The checksums are written last, so a folder without them was left by an interrupted run.
    rmSync(path.dirname(checksums), { recursive: true, force: true });
    runScript('test/releases/write-stored.ts', version);
  }
  addSeal(version, sha256(readFileSync(checksums)));
}

function beginNextVersion(release: NewRelease): void {
  const { version } = JSON.parse(readFileSync(path.join(ROOT, 'package.json'), 'utf8')) as { version: string };
  const next = version === release.version ? toNextVersion(version) : version;
  edit('CHANGELOG.md', (text) => withDatedChangelog(text, release, next));
  for (const file of ['package-lock.json', 'package.json']) edit(file, (text) => withVersion(text, next));
}

const [name, ...more] = process.argv.slice(2);
if (name === undefined || more.length > 0) refuse('name one commit: npm run release -- <commit>');
const release = readRelease(name);
if (!(release.version in RELEASES)) recordResultsOrRefuse(release);
edit('test/support/releases.ts', (text) => withRelease(text, release));
sealStoredData(release);
runScript('scripts/release/seal-histories.ts', release.version);
beginNextVersion(release);
ensureTags(ROOT, { ...RELEASES, [release.version]: release.commit });
console.log(
  `release: ${release.version} is ${release.commit}. Run npm test, commit the changes, and push with --tags.`,
);
