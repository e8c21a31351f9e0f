import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runProgram, runProgramOrFail, type ProgramResult } from '../../sandbox/host/run-program.ts';
import { waitUntil } from '../../sandbox/host/wait-until.ts';
import manifest from '../../package.json' with { type: 'json' };
import { tell, told } from '../support/tell.ts';

export const ROOT = fileURLToPath(new URL('../../', import.meta.url));
/** Ends a program that hangs. The longest is the demo, whose first run downloads HBase. */
const TIMEOUT_MS = 14 * 60_000;
const START_TIMEOUT_MS = 2 * 60_000;

type Command = [string, ...string[]];
type Environment = Record<string, string>;

/** A temporary folder in which commands run as a user's would: with this Node.js, and without our development tools. */
export interface Place extends AsyncDisposable {
  readonly folder: string;
  /** Runs a program to its end, whatever its exit code. */
  run(command: Command, environment?: Environment): Promise<ProgramResult>;
  /** Returns stdout of a program that must succeed. */
  runOrFail(command: Command, environment?: Environment): Promise<string>;
  /** Starts a program and returns when its output matches `ready`. */
  start(command: Command, options: { ready: RegExp; environment: Environment }): Promise<StartedProgram>;
  write(files: Record<string, string>): Promise<void>;
}

export interface StartedProgram extends AsyncDisposable {
  /** Both streams, so far. */
  output(): string;
  readonly pid: number;
  /** The exit code, or null after a signal. */
  readonly ended: Promise<number | null>;
}

export interface Install {
  from: 'tarball' | 'git';
  /** Of the peer range. For the newest, the project names no SDK and npm chooses. */
  sdk: 'oldest' | 'newest';
}

export async function createPlace(): Promise<Place> {
  const base = await mkdtemp(path.join(tmpdir(), 'temporal-hbase-package-'));
  const [folder, bin] = [path.join(base, 'project'), path.join(base, 'bin')];
  await Promise.all([mkdir(folder), mkdir(bin)]);
  await symlink(process.execPath, path.join(bin, 'node'));
  const toOptions = (environment: Environment = {}) => ({
    cwd: folder,
    env: { ...toUsersEnvironment(bin), ...environment },
    timeoutMs: TIMEOUT_MS,
  });
  return {
    folder,
    run: (command, environment) => told(command, runProgram(command, toOptions(environment))),
    runOrFail: (command, environment) => runProgramOrFail(command, toOptions(environment)),
    start: (command, { ready, environment }) => startProgram(command, { ...toOptions(environment), ready }),
    async write(files) {
      for (const [name, content] of Object.entries(files)) await writeFile(path.join(folder, name), content);
    },
    [Symbol.asyncDispose]: () => rm(base, { recursive: true, force: true }),
  };
}

/** `npm test` puts the clone's programs on the PATH and its own folders into variables. A user has neither. */
function toUsersEnvironment(bin: string): NodeJS.ProcessEnv {
  const ofNpmRun = /^(INIT_CWD|NODE_ENV|npm_(command|lifecycle_.*|package_.*|config_(local_prefix|allow_scripts)))$/;
  const inherited = Object.entries(process.env).filter(([name]) => !ofNpmRun.test(name));
  const folders = (process.env['PATH'] ?? '').split(path.delimiter).filter((one) => !one.endsWith('node_modules/.bin'));
  return { ...Object.fromEntries(inherited), PATH: [bin, ...folders].join(path.delimiter) };
}

/** A fresh clone of the working tree, with what is not committed yet. Tests are left out: they are most of its bytes. */
export function createClone(): Promise<Place> {
  return setUp(async (clone) => {
    const list: Command = ['git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard', ':!test'];
    const names = (await runProgramOrFail(list, { cwd: ROOT, timeoutMs: TIMEOUT_MS })).split('\0');
    for (const name of names.filter((one) => one !== '' && existsSync(path.join(ROOT, one)))) {
      await cp(path.join(ROOT, name), path.join(clone.folder, name));
    }
  });
}

/** An empty project of someone else, after `npm install` of our package. */
export function createForeignProject({ from, sdk }: Install): Promise<Place> {
  return setUp(async (project) => {
    await using clone = await createClone();
    const source = from === 'git' ? await commit(clone) : await pack(clone, project.folder);
    // The native parts of ssh2 are optional, and compiling them takes longer than all the rest.
    const allowScripts = { ssh2: false, 'cpu-features': false };
    await project.write({ 'package.json': JSON.stringify({ private: true, type: 'module', allowScripts }) });
    const oldest = Object.entries(manifest.peerDependencies).map(([name, range]) => `${name}@${range.slice(1)}`);
    const more = sdk === 'oldest' ? ['--prefer-offline', '--save-exact', ...oldest] : [];
    await project.runOrFail(['npm', 'install', '--no-audit', '--no-fund', source, ...more]);
  });
}

export async function readInstalledVersion({ folder }: Place, name: string): Promise<string> {
  const text = await readFile(path.join(folder, 'node_modules', name, 'package.json'), 'utf8');
  return (JSON.parse(text) as { version: string }).version;
}

async function setUp(fill: (place: Place) => Promise<void>): Promise<Place> {
  const place = await createPlace();
  try {
    await fill(place);
    return place;
  } catch (error) {
    await place[Symbol.asyncDispose]();
    throw error;
  }
}

async function commit(clone: Place): Promise<string> {
  const settings = ['user.name=test', 'user.email=test@example.org', 'commit.gpgSign=false'];
  await clone.runOrFail(['git', 'init', '--quiet']);
  await clone.runOrFail(['git', 'add', '--all']);
  await clone.runOrFail(['git', ...settings.flatMap((one) => ['-c', one]), 'commit', '--quiet', '--message=sources']);
  return `git+${pathToFileURL(clone.folder).href}`;
}

/** It builds with our installed tools. clone.test.ts packs a clone that has to install them first. */
async function pack(clone: Place, into: string): Promise<string> {
  await symlink(path.join(ROOT, 'node_modules'), path.join(clone.folder, 'node_modules'));
  await clone.runOrFail(['npm', 'pack', '--pack-destination', into]);
  return `./temporal-hbase-${manifest.version}.tgz`;
}

async function startProgram(
  [program, ...args]: Command,
  { cwd, env, ready }: { cwd: string; env: NodeJS.ProcessEnv; ready: RegExp },
): Promise<StartedProgram> {
  const child = spawn(program, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const ended = new Promise<number | null>((resolve) => child.once('close', resolve));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text) => (output += text));
  tell(() => output.slice(-4000));
  const stop = async () => {
    child.kill('SIGTERM');
    const timer = setTimeout(() => child.kill('SIGKILL'), 40_000);
    await ended;
    clearTimeout(timer);
  };
  try {
    await waitUntil(
      () => {
        if (child.exitCode !== null) throw new Error(`${args.join(' ')} ended:\n${output}`);
        return ready.test(output) || undefined;
      },
      { what: `${args.join(' ')} to print ${ready}`, timeoutMs: START_TIMEOUT_MS, describe: () => output },
    );
  } catch (error) {
    await stop();
    throw error;
  }
  return { output: () => output, pid: child.pid, ended, [Symbol.asyncDispose]: stop };
}
