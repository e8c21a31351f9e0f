import { defineActivity, openSide } from '../../step/define-step.ts';
import { digestOf } from '../../digest.ts';
import type { HBaseCluster, TableDescription } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import { type ClusterRecord, digestTable, type RecordedTable, toRecordPath } from '../../root-copy/cluster-record.ts';
import type { FenceNote } from '../../run-record/note-values.ts';
import type { StepContext } from '../../step/context.ts';
import { FOREVER_SECONDS } from '../../hbase/table-verbs.ts';

export const recordCluster = defineActivity({
  name: 'recordCluster',
  on: ({ run }) => run.source,
  plan: ({ to, compare }) => ({
    command: `list tables and snapshots${compare === 'cells' ? ', and read every cell' : ''}`,
    undo: "remove the run's own folder",
    doneWhen: `${toRecordPath(to)} exists`,
  }),
  run: async ({ run, to }, world) => {
    const { cluster, record } = await openSide(run, world);
    const fences = new Map(
      (await record.readNotes('fence')).map(({ subject, value }) => [subject, value as FenceNote]),
    );
    const tables = await inParallel(
      { items: await cluster.listTables(), limit: 2 },
      async (table): Promise<RecordedTable[]> => {
        const [found, fence] = [await cluster.readTable(table), fences.get(table)];
        if (!found) return [];
        const read = () => readContent({ cluster, ctx: world.ctx }, found);
        const content = fence && (await record.keepFirst(`content-${digestOf(table)}`, read));
        return [{ table, enabled: found.enabled, isFenced: fence?.readOnlyBefore === false, content }];
      },
    );
    const lasting = (await cluster.listSnapshots()).filter(({ ttlSeconds }) => ttlSeconds <= 0);
    const { version } = await cluster.readFacts();
    const snapshots = lasting.map(({ name }) => name);
    const whole: ClusterRecord = { formatVersion: 1, cluster: run.source, version, tables: tables.flat(), snapshots };
    return { changed: await cluster.files.create(toRecordPath(to), JSON.stringify(whole), { within: to }) };
  },
});

async function readContent(at: { cluster: HBaseCluster; ctx: StepContext }, { table, families }: TableDescription) {
  const ranges = (await at.cluster.listRegions(table)).map(({ startKey, endKey }) => ({ startKey, endKey }));
  const leftOut = families.filter(({ ttlSeconds }) => ttlSeconds < FOREVER_SECONDS).map(({ name }) => name);
  return { ranges, leftOut, ...(await digestTable(at, table, { ranges, leftOut })) };
}
