import type { PeerId, TableName } from '../../../../workflows/contract/names.ts';
import { measureDrain } from '../../draining/measure-drain.ts';
import { listMissingSentinels, putSentinels, type Sentinels } from '../../draining/sentinels.ts';
import { toFreeMarker } from '../../../replication/marker-takers.ts';
import { areClosedWalsShipped } from '../../../replication/shipped.ts';
import type { Comparison } from '../../../comparing/comparison.ts';
import { waitUntil } from '../../../step/wait-until.ts';

export interface CaughtUpQuestion {
  comparison: Comparison;
  peerId: PeerId;
  markerTable?: TableName | undefined;
}

const ARRIVAL_LIMIT_MS = 3_000;
/** A roll alone takes up to 2 s. */
const DRAIN_LIMIT_MS = 10_000;
const POLL_MS = 100;

/**
 * Has everything written before now been shipped? The WALs that are closed now must leave the queues, and test rows in
 * the marker table must arrive on the target. Without a marker table, the open WALs are rolled and must leave too. This
 * decides only whether a difference is real. The proof before the cutover is `judgeDrained`.
 */
export async function isCaughtUp({ comparison, peerId, markerTable: planned }: CaughtUpQuestion): Promise<boolean> {
  const { ctx, source, target } = comparison;
  if (!(await areClosedWalsShipped(ctx, async () => [await source.readPeerQueues(peerId)]))) return false;
  const markerTable = await toFreeMarker(source, planned);
  if (markerTable === undefined) {
    const peerIds = [peerId];
    return (await measureDrain({ ctx, source, target, peerIds, timeLimitMs: DRAIN_LIMIT_MS })) !== undefined;
  }
  const sentinels: Sentinels = new Map();
  await putSentinels({ source, markerTable }, { sentinels, value: `look.${comparison.table.table}.${ctx.nowMs()}` });
  return waitUntil<boolean>({ ctx, everyMs: POLL_MS, limitMs: ARRIVAL_LIMIT_MS, late: () => false }, async () => {
    const { length } = await listMissingSentinels({ target, markerTable }, sentinels);
    return length === 0 ? { found: true } : { missing: `${length} probe rows are on their way` };
  });
}
