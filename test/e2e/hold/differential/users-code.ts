/** The Java of this folder, which stands for users' applications and coprocessors. */
import { mkdtemp, readdir } from 'node:fs/promises';
import path from 'node:path';
import { installClusterJdk } from '../../../../sandbox/hbase/cluster-jdk.ts';
import { runProgramOrFail } from '../../../../sandbox/host/run-program.ts';
import type { StartedSandbox } from '../../../../sandbox/index.ts';
import type { PlainClient } from '../../plain-client.ts';

const JAR_ON_CLUSTERS = '/users-code.jar';
const LIMIT = { timeoutMs: 180_000 };

/** Compiles it, and puts the jar on the clusters of these shells. @returns the path of the local jar. */
export async function installUsersCode({ stateDir, clusters }: StartedSandbox, shells: PlainClient[]): Promise<string> {
  const { javac, jar } = await installClusterJdk();
  const classes = await mkdtemp(path.join(stateDir, 'users-code-'));
  const classPath = await runProgramOrFail([path.join(clusters.old.binDir, 'hbase'), 'classpath'], LIMIT);
  const names = (await readdir(import.meta.dirname)).filter((name) => name.endsWith('.java'));
  const sources = names.map((name) => path.join(import.meta.dirname, name));
  await runProgramOrFail([javac, '-proc:none', '-cp', classPath.trim(), '-d', classes, ...sources], LIMIT);
  await runProgramOrFail([jar, '--create', '--file', `${classes}.jar`, '-C', classes, '.'], LIMIT);
  await Promise.all(shells.map((shell) => shell.run(`upload '${classes}.jar', '${JAR_ON_CLUSTERS}'`)));
  return `${classes}.jar`;
}

/** The attributes of a table that loads a class of Coprocessors.java. */
export function withCoprocessor(name: 'CountRows' | 'UseOtherTable', argumentList = '') {
  return { attributes: { coprocessor$9: `${JAR_ON_CLUSTERS}|Coprocessors$${name}|1001|${argumentList}` } };
}
