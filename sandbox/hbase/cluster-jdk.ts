import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { Failure } from '../../workflows/contract/failure.ts';
import { CONDAS, findConda, installFromConda } from '../host/conda.ts';
import { withFileLock } from '../host/file-lock.ts';
import { defaultCacheDir } from '../host/folders.ts';
import { JDK_17 } from '../host/versions.ts';
import { getJavaTools, isJdk, type JavaTools, toJavaTools } from './java.ts';

/**
 * The Java releases that the clusters can run on. From Java 23 on, `Subject.getSubject` throws, and with it every
 * process of a Hadoop before 3.4.3.
 */
const OLDEST_RELEASE = 17;
const NEWEST_RELEASE = 22;

/** Where Linux distributions install their JDKs side by side. */
const SYSTEM_JDKS = '/usr/lib/jvm';

export interface JdkOptions {
  /** @default defaultCacheDir() */
  cacheDir?: string;
  report?: (message: string) => void;
}

/**
 * Returns the JDK that the clusters run on, and that compiles their classes: an installed one that fits, else JDK 17 from
 * conda-forge. Throws `Failure('sandbox.missing-tool')` if there is neither.
 */
export async function installClusterJdk(options: JdkOptions = {}): Promise<JavaTools> {
  return (await findClusterJdk(getJavaTools().javaHome, SYSTEM_JDKS)) ?? installJdk(JDK_17, options);
}

/** Returns the first JDK that the clusters can run on: the user's default one, else one in `systemJdks`. */
export async function findClusterJdk(defaultHome: string, systemJdks: string): Promise<JavaTools | undefined> {
  const names = existsSync(systemJdks) ? (await readdir(systemJdks)).toSorted() : [];
  for (const home of [defaultHome, ...names.map((name) => join(systemJdks, name))].filter(isJdk)) {
    const release = await readRelease(home);
    if (release !== undefined && release >= OLDEST_RELEASE && release <= NEWEST_RELEASE) return toJavaTools(home);
  }
  return undefined;
}

/** Returns 17 for a JDK 17.0.15. */
async function readRelease(home: string): Promise<number | undefined> {
  const file = join(home, 'release');
  if (!existsSync(file)) return undefined;
  const release = /^JAVA_VERSION="(?:1\.)?(\d+)/m.exec(await readFile(file, 'utf8'))?.[1];
  return release === undefined ? undefined : Number(release);
}

/** Installs a JDK from conda-forge in the cache, unless it is already there. */
export async function installJdk(
  version: string,
  { cacheDir = defaultCacheDir(), report }: JdkOptions,
): Promise<JavaTools> {
  const folder = join(cacheDir, 'hbase', `openjdk-${version}`);
  const completeMark = join(folder, 'complete');
  await withFileLock(`${folder}.lock`, async () => {
    if (existsSync(completeMark)) return;
    const conda = await findConda();
    if (conda === undefined) throw toMissingJdk(version);
    report?.(`fetching JDK ${version} from conda-forge, since this HBase does not run on the default one`);
    await rm(folder, { recursive: true, force: true });
    await mkdir(folder, { recursive: true });
    await installFromConda(conda, `openjdk=${version}`, folder);
    await rm(join(folder, 'packages'), { recursive: true, force: true });
    await writeFile(completeMark, '');
  });
  // The package of JDK 8 is laid out as a JDK itself. Later ones keep theirs in a folder.
  const nested = join(folder, 'environment', 'lib', 'jvm');
  return toJavaTools(existsSync(nested) ? nested : join(folder, 'environment'));
}

function toMissingJdk(version: string): Failure {
  const conda = `install one of ${CONDAS.join(', ')}, and the sandbox gets it by itself`;
  const message =
    version === JDK_17
      ? `The sandbox's HBase needs a JDK ${OLDEST_RELEASE} to ${NEWEST_RELEASE}, and there is none in JAVA_HOME, on PATH or in ${SYSTEM_JDKS}. ` +
        `Install JDK 17 beside yours (Debian 12: apt-get install openjdk-17-jdk-headless). Or ${conda}.`
      : `The gateway of this HBase needs JDK ${version}: ${conda}.`;
  return new Failure('sandbox.missing-tool', message);
}
