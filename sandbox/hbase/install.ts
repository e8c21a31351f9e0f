import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { withFileLock } from '../host/file-lock.ts';
import { defaultCacheDir } from '../host/folders.ts';
import { runProgramOrFail } from '../host/run-program.ts';
import { HBASE_LINES, type HBaseLine, type HBaseLineName } from '../host/versions.ts';
import { installClusterJdk, installJdk } from './cluster-jdk.ts';
import { copyJars } from './copy-jars.ts';
import type { JavaTools } from './java.ts';
import { createMavenProgress } from './maven-progress.ts';
import { formatPom } from './pom.ts';
import { createReporter, type OnProgress, reportWhile } from './progress.ts';

export interface InstallOptions {
  /** @default defaultCacheDir() */
  cacheDir?: string;
  onProgress?: OnProgress;
}

/** One installed HBase version: its jars, and our own few classes compiled against them. */
export interface HBaseInstallation {
  line: HBaseLine;
  /** `<cacheDir>/hbase/<line>-<hash>`. */
  folder: string;
  /** Class path of daemons and Java tools, in a fixed order. Callers append the conf folder. */
  jars: string[];
  /** The jar of JRuby. The shell and JRuby scripts have it before `jars` on their class path. */
  jruby: string;
  /** The JDK that the cluster runs on. */
  java: JavaTools;
  /** The gateway's JDK, if this HBase version needs a different JDK there. */
  gatewayJava?: string;
  /** Folder for the class archives of this HBase and this JDK; it may not exist yet. */
  archivesDir: string;
}

/**
 * Installs one HBase version in the cache, and returns the installation. If it is already there, this takes
 * milliseconds. Maven resolves the jars (about a minute from an empty repository), and javac compiles our classes. Many
 * processes may call this at once. An interrupted install leaves nothing half done, and Maven keeps its downloads.
 *
 * Throws `Failure('sandbox.missing-tool')` without JDK or Maven, `Failure('sandbox.failed')` with Maven's last lines.
 */
export async function installHBase(name: HBaseLineName, options: InstallOptions = {}): Promise<HBaseInstallation> {
  const line = HBASE_LINES[name];
  const { cacheDir = defaultCacheDir() } = options;
  const folder = join(cacheDir, 'hbase', `${name}-${getInstallationHash(line)}`);
  const report = createReporter(`HBase ${name}`, options.onProgress);
  const java = await installClusterJdk({ cacheDir, report });
  if (!(await isComplete(folder))) {
    await withFileLock(`${folder}.lock`, async () => {
      if (!(await isComplete(folder))) await install({ line, folder, java, report });
    });
    report('installed');
  }
  const installation = await describe({ line, folder, java });
  if (line.gatewayJdk === undefined) return installation;
  return { ...installation, gatewayJava: (await installJdk(line.gatewayJdk, { cacheDir, report })).java };
}

interface Install {
  line: HBaseLine;
  folder: string;
  java: JavaTools;
  report: (message: string) => void;
}

async function install({ line, folder, java, report }: Install): Promise<void> {
  const draft = `${folder}.${process.pid}`;
  await rm(draft, { recursive: true, force: true });
  try {
    await mkdir(draft, { recursive: true });
    await resolveJars({ line, folder: draft, java, report });
    report('compiling the daemons');
    await buildOwnJar({ line, folder: draft, java, report });
    await writeManifest(draft);
    await rm(folder, { recursive: true, force: true });
    await rename(draft, folder);
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}

async function resolveJars({ line, folder, report }: Install): Promise<void> {
  const progress = createMavenProgress(line);
  await reportWhile(report, progress.describe, copyJars({ pom: formatPom(line), folder, onLine: progress.read }));
}

/**
 * Builds one jar with our classes, a stub for the shell, and the empty web application folders that every daemon needs.
 * It must be a jar, since class archives (AppCDS) do not work with a folder on the class path.
 */
async function buildOwnJar({ line, folder, java }: Install): Promise<void> {
  const classes = join(folder, 'classes');
  for (const application of WEB_APPLICATIONS) {
    await mkdir(join(classes, application), { recursive: true });
    await writeFile(join(classes, application, 'index.html'), '');
  }
  if (line.shell?.borrowed) {
    await mkdir(join(classes, 'shell', 'commands'), { recursive: true });
    await copyFile(getAssetPath('trace.rb'), join(classes, 'shell', 'commands', 'trace.rb'));
  }
  const sources = JAVA_SOURCES.map(getAssetPath);
  const classPath = join(folder, 'lib', '*');
  const flags = ['-nowarn', '-source', '8', '-target', '8', '-proc:none', '-cp', classPath, '-d', classes];
  await runProgramOrFail([java.javac, ...flags, ...sources], { timeoutMs: 120_000 });
  await runProgramOrFail([java.jar, '--create', '--file', join(folder, OWN_JAR), '-C', classes, '.'], {
    timeoutMs: 60_000,
  });
  await rm(classes, { recursive: true });
}

/** The daemons' web servers need these folders. The hbase-server jar lacks its own from 2.5.13 and 2.6.4 on. */
const WEB_APPLICATIONS = [
  ...['hdfs', 'datanode', 'static'].map((name) => `webapps/${name}`),
  ...['master', 'regionserver', 'static'].map((name) => `hbase-webapps/${name}`),
];

const OWN_JAR = 'sandbox.jar';
const JAVA_SOURCES = ['Daemons.java', 'Hdfs.java', 'OnlyReplica.java', 'Ready.java', 'SharedJvm.java'];

/** Path of a file that is shipped beside the compiled code. */
export function getAssetPath(name: string): string {
  return fileURLToPath(new URL(`./assets/${name}`, import.meta.url));
}

/** The hash covers the POM and our own sources, so that an upgrade never reuses an older installation. */
function getInstallationHash(line: HBaseLine): string {
  const hash = createHash('sha256').update(formatPom(line));
  for (const folder of WEB_APPLICATIONS) hash.update(folder);
  for (const asset of [...JAVA_SOURCES, 'trace.rb']) hash.update(readFileSync(getAssetPath(asset)));
  return hash.digest('hex').slice(0, 12);
}

/** The sizes of all installed files by path. The manifest is written last, so it marks a complete installation. */
type Manifest = Record<string, number>;

async function writeManifest(folder: string): Promise<void> {
  const names = [OWN_JAR, ...(await readdir(join(folder, 'lib'))).map((name) => join('lib', name))];
  const entries = await Promise.all(names.map(async (name) => [name, (await stat(join(folder, name))).size] as const));
  await writeFile(join(folder, 'manifest.json'), JSON.stringify(Object.fromEntries(entries), null, 1));
}

/** Whether every file still exists with its installed size. A cache cleaner may have removed some. */
async function isComplete(folder: string): Promise<boolean> {
  if (!existsSync(join(folder, 'manifest.json'))) return false;
  const sizes = Object.entries(await readManifest(folder));
  const intact = await Promise.all(sizes.map(([name, size]) => hasSize(join(folder, name), size)));
  return intact.every(Boolean);
}

async function hasSize(path: string, sizeBytes: number): Promise<boolean> {
  try {
    return (await stat(path)).size === sizeBytes;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}

async function readManifest(folder: string): Promise<Manifest> {
  return JSON.parse(await readFile(join(folder, 'manifest.json'), 'utf8')) as Manifest;
}

async function describe(installed: { line: HBaseLine; folder: string; java: JavaTools }): Promise<HBaseInstallation> {
  const names = Object.keys(await readManifest(installed.folder)).toSorted();
  const { bundle = '' } = installed.line;
  const isLast = (name: string): boolean => bundle !== '' && name.startsWith(`lib/${bundle}-`);
  const libraries = names.filter((name) => name !== OWN_JAR && !isJRuby(name) && !isLast(name));
  const jars = [OWN_JAR, ...libraries, ...names.filter(isLast)];
  const jruby = names.find(isJRuby) ?? '';
  return {
    ...installed,
    jars: jars.map((name) => join(installed.folder, name)),
    jruby: join(installed.folder, jruby),
    archivesDir: join(installed.folder, `archives-${await getJdkHash(installed.java)}`),
  };
}

const isJRuby = (name: string): boolean => name.startsWith('lib/jruby-complete-');

/** A class archive works only with the exact JDK that recorded it. */
async function getJdkHash(java: JavaTools): Promise<string> {
  const release = await readFile(join(java.javaHome, 'release'), 'utf8').catch(() => '');
  return createHash('sha256').update(java.javaHome).update(release).digest('hex').slice(0, 12);
}
