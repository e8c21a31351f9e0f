import { Failure } from '../../workflows/contract/failure.ts';
import { findOnPath } from './find-on-path.ts';
import { runProgramOrFail } from './run-program.ts';

const INSTALL_TIMEOUT_MS = 5 * 60_000;
/** The programs of an administrator are often not on a user's PATH. */
const OTHER_FOLDERS = ['/usr/sbin', '/usr/local/sbin', '/opt/homebrew/sbin', '/sbin', '/usr/bin'];

/**
 * Finds programs, and installs the missing ones where this process is root on Debian.
 *
 * @param packages the Debian package of each program.
 * @returns the absolute path of each program.
 */
export async function requirePrograms<Program extends string>(
  packages: Readonly<Record<Program, string>>,
  onProgress?: (line: string) => void,
): Promise<Record<Program, string>> {
  const names = Object.keys(packages) as Program[];
  const find = () => Promise.all(names.map((name) => findOnPath(name, OTHER_FOLDERS)));
  const before = await find();
  const missing = names.filter((_, index) => before[index] === undefined);
  if (missing.length > 0) await install(missing, [...new Set(missing.map((name) => packages[name]))], onProgress);
  const paths = await find();
  if (paths.includes(undefined)) {
    throw new Failure(
      'sandbox.missing-tool',
      `The packages of ${missing.join(', ')} were installed, but not all programs are found.`,
    );
  }
  return Object.fromEntries(names.map((name, index) => [name, paths[index]])) as Record<Program, string>;
}

async function install(programs: string[], packages: string[], onProgress?: (line: string) => void): Promise<void> {
  const apt = await findOnPath('apt-get');
  if (apt === undefined || process.getuid?.() !== 0) {
    throw new Failure(
      'sandbox.missing-tool',
      `The sandbox needs the programs ${programs.join(' and ')}. Install them, e.g. with ` +
        `\`sudo apt-get install ${packages.join(' ')}\`; no service has to run.`,
    );
  }
  onProgress?.(`Installing ${packages.join(', ')}`);
  await runProgramOrFail([apt, 'install', '-y', '--no-install-recommends', ...packages], {
    // A package would start its service, such as sshd on port 22; the sandbox runs its own.
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive', RUNLEVEL: '1' },
    timeoutMs: INSTALL_TIMEOUT_MS,
  });
}
