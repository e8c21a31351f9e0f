/** One run on the shared pair beside others, with HBase's shell on both clusters as the judge. */
import { KEPT_SNAPSHOT } from '../../support/kept.ts';
import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { parseDocument } from 'yaml';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { type Bench, openBench, openSharedBench } from '../support.ts';
import { ACCEPTED_BOTH_WAYS, createOperator } from './operator.ts';

/** The other runs on the pair cause the last two. */
export const ACCEPTED_BESIDE_OTHERS = [...ACCEPTED_BOTH_WAYS, 'cluster.regions-in-transition', 'peer.buffers'];

export const hasBlocker = (code: string, table?: string) => (status: MigrationStatus) =>
  status.blockers.some((one) => one.code === code && (table === undefined || one.table === table));

export function useScenes() {
  let shared: { bench: Bench; onOld: PlainClient; onNew: PlainClient };
  beforeAll(async () => {
    const bench = await openSharedBench();
    const { clusters } = bench.sandbox;
    shared = { bench, onOld: openPlainClient(clusters.old), onNew: openPlainClient(clusters.new) };
  });
  afterAll(async () => {
    for (const one of Object.values(shared)) await one[Symbol.asyncDispose]();
  });

  /** Each table is created on `old`, with twenty rows in the family d. */
  return async function openScene(...names: string[]) {
    const { bench, onOld } = shared;
    const name = newNamespace();
    const tables = names.map((table) => `${name}:${table}`);
    await onOld.run(
      `create_namespace '${name}'`,
      ...tables.map((table) => `create '${table}', 'd'; fill '${table}', 'd', 1..20`),
    );
    const request = { source: 'old', target: 'new', tables: [`${name}:*`], name };
    const acceptWarnings = ACCEPTED_BESIDE_OTHERS;
    return {
      ...shared,
      name,
      tables,
      /** Starts a worker whose clusters file also has the command `noop`. */
      async openBenchWithNoop() {
        const { sandbox } = bench;
        const clusters = parseDocument(await readFile(sandbox.clustersFile, 'utf8'));
        clusters.setIn(['commands', 'noop'], { runOn: 'old', argv: ['/bin/true'] });
        const file = path.join(sandbox.stateDir, `clusters-${name}.yaml`);
        await writeFile(file, String(clusters), { mode: 0o600 });
        const environment = { ...sandbox.environment, TEMPORAL_HBASE_CLUSTERS: file };
        return openBench({ ...sandbox, environment }, name);
      },
      async replicate(more: object = {}) {
        const { workflowId } = await bench.hbase.startReplication({ ...request, acceptWarnings, ...more });
        const operator = createOperator(bench, workflowId);
        await operator.until('the standing replication', ({ phase }) => phase === 'replicating');
        return { ...operator, workflowId };
      },
      async migrate(more: object = {}, on = bench) {
        const { workflowId } = await on.hbase.startMigration({ ...request, acceptWarnings, ...more });
        return { ...createOperator(on, workflowId), workflowId };
      },
    };
  };
}

/** The cells of all snapshots that the run names as left on a cluster, as clones of them show them. */
export async function readFailsafes(shell: PlainClient, { residues }: MigrationStatus): Promise<string[]> {
  const cells: string[] = [];
  for (const snapshot of residues.flatMap(({ command }) => KEPT_SNAPSHOT.exec(command)?.[1] ?? [])) {
    const clone = `look_${randomUUID().slice(0, 8)}`;
    await shell.run(`clone_snapshot '${snapshot}', '${clone}'`);
    cells.push(...(await shell.readCells(clone)));
    await shell.run(`disable '${clone}'; drop '${clone}'`);
  }
  return [...new Set(cells)];
}
