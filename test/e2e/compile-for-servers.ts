import path from 'node:path';
import { installClusterJdk } from '../../sandbox/hbase/cluster-jdk.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';

/** The folder of the configuration is on the class path of a sandbox's servers. */
export async function compileForServers({ binDir }: { binDir: string }, sourceFile: string): Promise<void> {
  const confDir = path.join(binDir, '../conf');
  const classPath = await runProgramOrFail([path.join(binDir, 'hbase'), 'classpath'], { timeoutMs: 30_000 });
  const { javac } = await installClusterJdk();
  const compile = [javac, '-proc:none', '-cp', classPath.trim(), '-d', confDir, sourceFile] as const;
  await runProgramOrFail(compile, { timeoutMs: 120_000 });
}
