import { splitTableName, type SnapshotName, type TableName } from '../contract/names.ts';
import type { TablePublication } from '../contract/operation.ts';
import { step } from './step-proxies.ts';
import type { TableTask } from './table-task.ts';

/**
 * A table that a restore first builds under a temporary name, which no client uses. The real table is then restored
 * from a snapshot of it.
 */
export interface ScratchTable extends Pick<TablePublication, 'table' | 'scopes'> {
  base: SnapshotName;
  scratch: TableName;
  /** Snapshot of the scratch table, once it is ready. */
  snapshot: SnapshotName;
}

export function listScratchTables(tables: readonly TablePublication[]): ScratchTable[] {
  return tables.flatMap(({ table, scopes, snapshot: base, instant }) =>
    instant === undefined ? [] : [{ table, scopes, base, ...instant }],
  );
}

export const CLONE_TO_SCRATCH: TableTask<undefined, ScratchTable, void> = {
  name: 'clone',
  phase: 'restoring',
  async work({ ref, live }, { table, base: snapshot, scratch }) {
    live.setTable(table, { phase: 'restoring' });
    const { namespace } = splitTableName(scratch);
    const wanted = { run: ref, namespace, table: { table: scratch, snapshot }, keepTtl: true };
    await step('publishScratch', wanted, { summary: `clone ${snapshot} as ${scratch}` });
  },
};

/** Gives the scratch table its final settings, and takes the snapshot from which the real table is restored. */
export const READY_SCRATCH: TableTask<undefined, ScratchTable, void> = {
  name: 'ready',
  phase: 'restoring',
  async work({ ref }, { scratch, base, scopes, snapshot }) {
    const ready = { run: ref, scratch, snapshot: base, scopes };
    await step('readyScratch', ready, { summary: `give ${scratch} the settings of its base` });
    const taken = { run: ref, table: scratch, snapshot };
    await step('takeSnapshot', taken, { summary: `snapshot ${scratch}` });
  },
};
