// Runs ShellCheck and RuboCop's Lint department on the shell and Ruby files that were added after release 0.2.0.
import { readFileSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';
import { withFileLock } from '../../sandbox/host/file-lock.ts';
import { findOnPath } from '../../sandbox/host/find-on-path.ts';
import { defaultCacheDir } from '../../sandbox/host/folders.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';

/** Release 0.2.0. Its files are not linted, even after a move. */
const BASELINE_COMMIT = '5ad72657';
const GIT_TIMEOUT_MS = 60_000;
const INSTALL_TIMEOUT_MS = 5 * 60_000;

export type Language = 'shell' | 'ruby';

/** The language of a file by its extension or, if it has none, by its first line. */
export function readLanguage(file: string): Language | undefined {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
  const extension = extname(file);
  if (extension === '.rb') return 'ruby';
  if (extension === '.sh' || extension === '.bash') return 'shell';
  if (extension !== '') return undefined;
  const text = readFileSync(file, 'utf8');
  if (/^#!.*\bj?ruby\b/.test(text)) return 'ruby';
  return /^#!.*\b(?:ba|da|k)?sh\b/.test(text) ? 'shell' : undefined;
}

/** Files of the working tree, committed or not, that the baseline does not have. */
export async function listAddedFiles(cwd: string, baseline = BASELINE_COMMIT): Promise<string[]> {
  const options = { cwd, timeoutMs: GIT_TIMEOUT_MS };
  const lists = await Promise.all([
    runProgramOrFail(['git', 'diff', '-z', '--name-only', '--find-renames', '--diff-filter=A', baseline], options),
    runProgramOrFail(['git', 'ls-files', '-z', '--others', '--exclude-standard'], options),
  ]);
  return lists.flatMap((list) => list.split('\0')).filter((file) => file !== '');
}

/** The command line that lints files of a language. The linter is installed first if it is missing. */
export async function toLintCommand(language: Language, files: string[]): Promise<[string, ...string[]]> {
  return language === 'shell'
    ? [await ensureInstalled('shellcheck'), '--external-sources', '--source-path=SCRIPTDIR', '--', ...files]
    : [await ensureInstalled('rubocop'), '--only', 'Lint', '--format', 'quiet', '--', ...files];
}

/** Finds a program, or installs Debian's package of that name if this process may. */
async function ensureInstalled(program: string): Promise<string> {
  const found = await findOnPath(program);
  if (found !== undefined) return found;
  const apt = await findOnPath('apt-get');
  if (apt === undefined || process.getuid?.() !== 0) {
    throw new Error(`${program} is not on the PATH. Install it, e.g. with \`sudo apt-get install ${program}\`.`);
  }
  const options = { env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }, timeoutMs: INSTALL_TIMEOUT_MS };
  // The sandbox may be installing OpenSSH at the same time.
  const waitForLock = ['-o', `DPkg::Lock::Timeout=${INSTALL_TIMEOUT_MS / 1000}`];
  // Both linters may be missing, and `apt-get update` fails at once while another one runs.
  await withFileLock(join(defaultCacheDir(), 'apt.lock'), async () => {
    await runProgramOrFail([apt, 'update'], options);
    await runProgramOrFail([apt, 'install', ...waitForLock, '-y', '--no-install-recommends', program], options);
  });
  return program;
}
