// Plays the stories of test/replay/stories on a real server, and adds their histories to test/replay/histories/<version>/.
//
//   npm run record-histories [-- <version> [<beginning of a story's name>,…]]
//
// The version is that of package.json if omitted. A released version is recorded with the code of its commit, any other
// with the code of this folder. A history that exists is never replaced.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { checkOutRelease, RELEASES } from '../test/support/releases.ts';

const current = JSON.parse(readFileSync('package.json', 'utf8')).version;
const [version = current, only = ''] = process.argv.slice(2);
const isReleased = Object.hasOwn(RELEASES, version);
if (!isReleased && version !== current) {
  console.error(`"${version}" is neither a released version nor that of package.json (${current}).`);
  process.exit(2);
}
process.exitCode = isReleased ? recordRelease() : record('.');

/** Today's stories run in a copy of the release, so they import its workflows, its steps and its model of HBase. */
function recordRelease() {
  const release = checkOutRelease(version);
  const copy = mkdtempSync(`${release}-recording-`);
  try {
    cpSync(release, copy, { recursive: true });
    cpSync('test/replay', path.join(copy, 'test/replay'), { recursive: true });
    return record(copy);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

function record(cwd) {
  const folder = path.resolve('test/replay/histories', version);
  const env = { ...process.env, HISTORIES_FOLDER: folder, HISTORIES_ONLY: only };
  const { status, error } = spawnSync('vitest', ['run', '--project', 'record-histories'], {
    stdio: 'inherit',
    cwd,
    env,
  });
  if (error !== undefined) throw error;
  return status ?? 1;
}
