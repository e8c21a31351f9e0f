import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { installExtras } from '../../../../sandbox/hbase/install-extras.ts';
import { withFileLock } from '../../../../sandbox/host/file-lock.ts';
import { defaultCacheDir } from '../../../../sandbox/host/folders.ts';
import { runProgramOrFail } from '../../../../sandbox/host/run-program.ts';
import { HBASE_LINES, type HBaseLineName } from '../../../../sandbox/host/versions.ts';
import { withScratch } from '../../../../sandbox/host/with-scratch.ts';

const INSTALL_TIMEOUT_MS = 10 * 60_000;
/** happybase, and all that it needs on Python 3.10 or later. */
const PYTHON_PACKAGES = [
  'happybase==1.3.0',
  'thriftpy2==0.7.3',
  'ijson==3.6.0',
  'importlib-resources==7.1.0',
  'ply==3.11',
  'six==1.17.0',
];

/** The jars of HBase's Thrift and REST gateways. */
export function installGateways(line: HBaseLineName): Promise<string[]> {
  const artifacts = ['thrift', 'rest'].map((name) => `org.apache.hbase:hbase-${name}:${HBASE_LINES[line].hbase}`);
  return installExtras({ name: `gateways-${line}`, what: `the gateways of HBase ${line}`, artifacts });
}

/** Returns a folder for `PYTHONPATH`. */
export async function installHappybase(): Promise<string> {
  const options = { timeoutMs: INSTALL_TIMEOUT_MS };
  const python = await runProgramOrFail(['python3', '--version'], options);
  return installOnce('happybase', [python, ...PYTHON_PACKAGES], (folder) =>
    runProgramOrFail(['python3', '-m', 'pip', 'install', '--no-deps', '--target', folder, ...PYTHON_PACKAGES], options),
  );
}

/** Returns the program that is built from the folder `gohbase`, whose `go.mod` has the revision of the library. */
export async function installGohbase(): Promise<string> {
  const cwd = path.join(import.meta.dirname, 'gohbase');
  const sources = await Promise.all(['go.mod', 'main.go'].map((name) => readFile(path.join(cwd, name), 'utf8')));
  const options = { cwd, env: { ...process.env, CGO_ENABLED: '0' }, timeoutMs: INSTALL_TIMEOUT_MS };
  const built = await installOnce('gohbase', sources, (folder) =>
    runProgramOrFail(['go', 'build', '-buildvcs=false', '-o', path.join(folder, 'client')], options),
  );
  return path.join(built, 'client');
}

async function installOnce(name: string, inputs: string[], fill: (folder: string) => Promise<unknown>) {
  const hash = createHash('sha256').update(inputs.join('\n')).digest('hex').slice(0, 12);
  const folder = path.join(defaultCacheDir(), `${name}-${hash}`);
  await withFileLock(`${folder}.lock`, async () => {
    if (!existsSync(folder)) await withScratch(folder, async (scratch) => void (await fill(scratch)));
  });
  return folder;
}
