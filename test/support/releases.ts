import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { isBefore } from '../../activities/hbase/versions.ts';

/** The commit of each released version. `npm run release` adds one. The first two both say 0.1.0 in their package.json. */
export const RELEASES = {
  '0.1.0': '884a1a63076975dcf7a13e75c3e970649df1967d',
  '0.2.0': '5ad7265714e526b860349f95e0ed7f4e62fc0df7',
  '0.3.0': '1a316fa342c37d9dfd8952050a009b97ca29ff8b',
  '0.4.0': 'd28e063f84533da2f4cb7260b937b5dc9177d1b9',
  '0.5.0': '02d8f967ea8e2d2512782fd0b28532a509917b71',
  '0.6.0': '2535565a7aa6b17e0680925108039c3cba78ab70',
} as const;

export type Release = keyof typeof RELEASES;

/** The releases whose running workflows continue on today's workers. */
export const CONTINUED_RELEASES = (Object.keys(RELEASES) as Release[]).filter((version) => !isBefore(version, '0.5.0'));

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Unpacks the sources of a release from Git's history, once, and returns their folder. The folder is inside this clone,
 * so the released code finds the packages in today's `node_modules`.
 */
export function checkOutRelease(version: Release): string {
  const folder = path.join(ROOT, '.releases', version);
  if (existsSync(folder)) return folder;
  mkdirSync(path.dirname(folder), { recursive: true });
  const scratch = mkdtempSync(`${folder}-`);
  try {
    // In the unpacked copy of a release, ROOT is a folder below the clone, and Git would pack only that folder.
    const cwd = execFileSync('git', ['rev-parse', '--show-toplevel'], { cwd: ROOT, encoding: 'utf8' }).trim();
    const archive = execFileSync('git', ['archive', RELEASES[version]], { cwd, maxBuffer: 2 ** 30 });
    execFileSync('tar', ['-x', '-C', scratch], { input: archive });
    renameSync(scratch, folder);
  } catch (error) {
    rmSync(scratch, { recursive: true, force: true });
    // Two test files may unpack the same release at once. The rename of the slower one fails, and the folder is complete.
    if (!existsSync(folder)) {
      throw new Error(`Release ${version} could not be unpacked. In a shallow clone, run: git fetch --unshallow`, {
        cause: error,
      });
    }
  }
  return folder;
}
