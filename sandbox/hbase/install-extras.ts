import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

import { Failure } from '../../workflows/contract/failure.ts';
import { withFileLock } from '../host/file-lock.ts';
import { defaultCacheDir } from '../host/folders.ts';
import { HBASE_LINES, type HBaseLineName, STORAGE_CLIENTS, type StorageName } from '../host/versions.ts';
import { withScratch } from '../host/with-scratch.ts';
import { copyJars } from './copy-jars.ts';
import type { InstallOptions } from './install.ts';
import { formatClientPom, formatHadoopPom } from './pom.ts';
import { createReporter, reportWhile } from './progress.ts';

/** Installs the jars that an HBase version needs to use a storage. */
export async function installStorageClient(
  storage: StorageName,
  lineName: HBaseLineName,
  options: InstallOptions = {},
): Promise<string[]> {
  const { hadoop } = HBASE_LINES[lineName];
  const artifacts = STORAGE_CLIENTS[storage][hadoop];
  if (artifacts === undefined) {
    const message = `The sandbox has no client of ${storage} for HBase ${lineName} (Hadoop ${hadoop}). Take another pair.`;
    throw new Failure('sandbox.failed', message);
  }
  const what = `${storage} client of HBase ${lineName}`;
  return installExtras({ name: `${storage}-client-${hadoop}`, what, artifacts }, options);
}

/** Installs the jars of a YARN node. */
export function installHadoop(lineName: HBaseLineName, options: InstallOptions = {}): Promise<string[]> {
  const line = HBASE_LINES[lineName];
  return installPom(
    { name: `hadoop-${line.hadoop}`, what: `Hadoop ${line.hadoop}`, pom: formatHadoopPom(line) },
    options,
  );
}

/** Installs the JRuby that this HBase version ships and returns its jar, if the sandbox's shell uses a newer one. */
export async function installGatewayJruby(
  lineName: HBaseLineName,
  options: InstallOptions = {},
): Promise<string | undefined> {
  const version = HBASE_LINES[lineName].gatewayJruby;
  if (version === undefined) return undefined;
  const artifacts = [`org.jruby:jruby-complete:${version}`];
  const jars = await installExtras({ name: `jruby-${version}`, what: `JRuby ${version}`, artifacts }, options);
  return jars.find((jar) => jar.endsWith(`jruby-complete-${version}.jar`));
}

/**
 * Installs additional jars in a separate folder, so that clusters without them keep their class path and its class
 * archives.
 */
export function installExtras(
  { name, what, artifacts }: { name: string; what: string; artifacts: readonly string[] },
  options: InstallOptions = {},
): Promise<string[]> {
  return installPom({ name, what, pom: formatClientPom(artifacts) }, options);
}

async function installPom(
  { name, what, pom }: { name: string; what: string; pom: string },
  { cacheDir = defaultCacheDir(), onProgress }: InstallOptions,
): Promise<string[]> {
  const hash = createHash('sha256').update(pom).digest('hex').slice(0, 12);
  const folder = join(cacheDir, 'hbase', `${name}-${hash}`);
  await withFileLock(`${folder}.lock`, async () => {
    if (existsSync(folder)) return;
    const report = createReporter(what, onProgress);
    await withScratch(folder, (scratch) =>
      reportWhile(report, 'fetching with Maven', copyJars({ pom, folder: scratch })),
    );
  });
  return (await readdir(join(folder, 'lib'))).toSorted().map((jar) => join(folder, 'lib', jar));
}
