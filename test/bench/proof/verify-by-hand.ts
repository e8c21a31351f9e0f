import path from 'node:path';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { SandboxDescription } from '../../../sandbox/index.ts';

const VERIFY = 'org.apache.hadoop.hbase.mapreduce.replication.VerifyReplication';
const TIMEOUT_MS = 60 * 60_000;

/** What an operator types. Without the caching it asks for each row alone. */
export async function verifyByHand(
  sandbox: SandboxDescription,
  { table, rows }: { table: string; rows: number },
): Promise<void> {
  const { old, new: target } = sandbox.clusters;
  const argv = [path.join(old.binDir, 'hbase'), VERIFY, '-Dhbase.mapreduce.scan.cachedrows=500'];
  const said = await runProgramOrFail(['bash', '-c', '"$@" 2>&1', 'verify', ...argv, target.clusterKey, table], {
    timeoutMs: TIMEOUT_MS,
  });
  if (!said.includes(`GOODROWS=${rows}\n`)) throw new Error(`VerifyReplication of ${table}: ${said.slice(-3_000)}`);
}
