import path from 'node:path';
import { expect } from 'vitest';
import { installExtras } from '../../../sandbox/hbase/install-extras.ts';
import { runProgram } from '../../../sandbox/host/run-program.ts';
import { HBASE_LINES } from '../../../sandbox/host/versions.ts';
import type { StartedHBaseCluster } from '../../../sandbox/index.ts';

const MODULES = ['it', 'mapreduce', 'server', 'common', 'zookeeper'];

/** Returns a function that runs a class of the test jars of a cluster's own line, expects exit code 0, and returns the output. */
export async function openHBaseTools({ line, binDir, logsDir }: StartedHBaseCluster) {
  const { hbase, hadoop } = HBASE_LINES[line];
  const artifacts = [
    ...MODULES.map((name) => `org.apache.hbase:hbase-${name}:${hbase}:tests`),
    ...['common', 'hdfs', 'mapreduce-client-jobclient'].map(
      (name) => `org.apache.hadoop:hadoop-${name}:${hadoop}:tests`,
    ),
    'junit:junit:4.13.2',
  ];
  const jars = await installExtras({ name: `test-jars-${line}`, what: `the test jars of HBase ${line}`, artifacts });
  return async (className: string, ...args: (string | number)[]) => {
    const argv = [path.join(binDir, 'hbase'), `org.apache.hadoop.hbase.${className}`, ...args.map(String)] as const;
    const env = { ...process.env, HBASE_CLASSPATH: jars.join(':') };
    const { exitCode, stdout, stderr } = await runProgram(argv, { env, cwd: logsDir, timeoutMs: 420_000 });
    expect(exitCode, `${className}: ${stderr.slice(-3_000)}`).toBe(0);
    return stdout + stderr;
  };
}
