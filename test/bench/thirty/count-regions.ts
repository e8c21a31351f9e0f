import { appendFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { installClusterJdk } from '../../../sandbox/hbase/cluster-jdk.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { SandboxDescription } from '../../../sandbox/index.ts';

const LIMIT = { timeoutMs: 120_000 };

/**
 * Adds RegionCounter.java to every JVM that starts on the source's gateway from now on.
 * @returns a function that reads how many regions these JVMs have fetched so far.
 */
export async function startCountingRegions({ stateDir, clusters }: SandboxDescription): Promise<() => Promise<number>> {
  const folder = path.join(stateDir, 'region-counter');
  const [classes, manifest, jarFile] = ['classes', 'manifest', 'counter.jar'].map((name) => path.join(folder, name));
  await mkdir(classes, { recursive: true });
  const { javac, jar } = await installClusterJdk();
  const classPath = await runProgramOrFail([path.join(clusters.old.binDir, 'hbase'), 'classpath'], LIMIT);
  const source = path.join(import.meta.dirname, 'RegionCounter.java');
  await runProgramOrFail([javac, '-proc:none', '-cp', classPath.trim(), '-d', classes, source], LIMIT);
  await writeFile(manifest, 'Premain-Class: RegionCounter\n');
  await runProgramOrFail([jar, '--create', '--file', jarFile, '--manifest', manifest, '-C', classes, '.'], LIMIT);
  const hbaseEnv = path.join(clusters.old.binDir, '..', 'conf', 'hbase-env.sh');
  await appendFile(hbaseEnv, `export HBASE_OPTS="\${HBASE_OPTS:-} -javaagent:${jarFile}=${folder}"\n`);
  return async () => {
    const names = (await readdir(folder)).filter((name) => name.endsWith('.count'));
    const counts = await Promise.all(names.map((name) => readFile(path.join(folder, name), 'utf8')));
    const total = counts.reduce((sum, count) => sum + Number(count), 0);
    if (total === 0) throw new Error('No JVM of the gateway has counted a region.');
    return total;
  };
}
