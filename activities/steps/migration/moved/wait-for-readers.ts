import type { TableName } from '../../../../workflows/contract/names.ts';
import { formatDuration, formatSome } from '../../../../workflows/contract/quantities.ts';
import { countRequests } from '../../../migration/estate/count-requests.ts';
import { CLIENTS_LEFT, listMoved, mayDisable } from '../../../migration/moved/list-moved.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';

/** The reads have ended when no table has had one for this long. A slower reader gets an error instead of old rows. */
const QUIET_MS = 10_000;
/** Each return adds events to the history, so a change in the list of tables is reported at most this often. */
const NEWS_EVERY_MS = 120_000;

/** A switch command can end before its clients have moved, for example until their DNS entries expire (H101). */
export const waitForReaders = defineActivity({
  name: 'waitForReaders',
  on: ({ run }) => run.source,
  evenEnded: true,
  plan: () => ({
    command: 'read the request counters of the moved tables',
    undo: 'none needed: it only reads',
    doneWhen: `no table was read for ${formatDuration(QUIET_MS)}, an hour has passed, or a person says \`switched\``,
  }),
  run: async ({ run, known, untilMs }, world) => {
    const { ctx } = world;
    const source = await openSide(run, world);
    const moved = await listMoved(run, source, world);
    const tables = moved.filter((one) => one.found.enabled && mayDisable(one)).map(({ found }) => found.table);
    if (tables.length === 0) return [];
    await source.record.keepFirst(CLIENTS_LEFT, async () => ctx.nowMs());
    const newsAtMs = known.length === 0 ? 0 : ctx.nowMs() + NEWS_EVERY_MS;
    ctx.progress({ phase: 'counting the reads of the moved tables' });
    for (;;) {
      const { byTable } = await countRequests(source.cluster, tables, { ctx, forMs: QUIET_MS });
      const getRate = (table: TableName): number => byTable.get(table)?.readsPerSecond ?? 0;
      const read = tables.filter((table) => getRate(table) > 0);
      const isNews = ctx.nowMs() >= newsAtMs && read.join() !== known.join();
      if (read.length === 0 || isNews || ctx.nowMs() >= untilMs) return read;
      ctx.progress({ phase: `reads a second: ${formatSome(read.map((table) => `${table} ${getRate(table)}`))}` });
    }
  },
});
