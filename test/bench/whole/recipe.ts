/**
 * The published recipe at its quickest: lines that follow each other share a shell, no step is looked at again, and
 * VerifyReplication runs once. `../by-hand.sh` reads the table four times, which would flatter us at this size.
 */
import type { SandboxDescription } from '../../../sandbox/index.ts';
import { deleteSnapshots, exportByHand, shell, timed } from '../backup/by-hand.ts';
import { verifyByHand } from '../proof/verify-by-hand.ts';
import type { Timed } from './whole-figures.ts';

const ADMIN = 'org.apache.hadoop.hbase.client.ConnectionFactory.createConnection.getAdmin';

/** The table has one family, `a`, and no namespace. Its name is also that of the peer and of the snapshot. */
export async function followRecipe(sandbox: SandboxDescription, what: { table: string; rows: number }): Promise<Timed> {
  const { table } = what;
  const { old: source, new: target } = sandbox.clusters;
  const snapshots = [{ table, name: table }];
  const steps: Record<string, () => Promise<unknown>> = {
    'disabled peer, snapshot': () =>
      shell(source, [
        `add_peer '${table}', CLUSTER_KEY => '${target.clusterKey}', STATE => 'DISABLED', TABLE_CFS => { '${table}' => [] }`,
        `alter '${table}', { NAME => 'a', REPLICATION_SCOPE => 1 }`,
        `snapshot '${table}', '${table}'`,
      ]),
    ExportSnapshot: () => exportByHand(source, { snapshots, from: source.rootDir, to: target.rootDir }),
    clone: () => shell(target, [`clone_snapshot '${table}', '${table}'`]),
    'enable the peer': () => shell(source, [`enable_peer '${table}'`]),
    VerifyReplication: () => verifyByHand(sandbox, what),
    'fence, drain, remove the peer': () =>
      shell(source, [
        `alter '${table}', READONLY => 'true'`,
        toDrainLine(table),
        `remove_peer '${table}'`,
        `delete_snapshot '${table}'`,
      ]),
    "delete the target's snapshot": () => deleteSnapshots(target, snapshots),
  };
  const phasesMs: Timed['phasesMs'] = {};
  for (const [name, step] of Object.entries(steps)) phasesMs[name] = await timed(step);
  return { wholeMs: Object.values(phasesMs).reduce((sum, ms) => sum + ms), phasesMs };
}

/** Rolls the WALs, and waits until `status 'replication'` would show only the open one in each queue of the peer. */
function toDrainLine(peer: string): string {
  const queues =
    'watcher.getClusterMetrics.getLiveServerMetrics.values.flat_map { |one| one.getReplicationLoadSourceList.to_a }';
  return [
    `watcher = ${ADMIN}`,
    'watcher.getRegionServers.each { |server| watcher.rollWALWriter(server) }',
    `sleep 1 while ${queues}.any? { |queue| queue.getPeerID == '${peer}' && queue.getSizeOfLogQueue > 1 }`,
  ].join('; ');
}
