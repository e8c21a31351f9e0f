import type { PeerId } from '../../workflows/contract/names.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { RunRecord } from './run-record.ts';

/**
 * Stores, for each peer, the source time before which every acknowledged write has arrived on the target. The time is
 * the name of an empty file in the target's run record, since a failover can rely only on the target (H66).
 */

/** Stands for a peer ID. Its time is the oldest of all peers, for readers that do not know the run's peers. */
export const ALL_PEERS = 'all';

interface RecordPlace {
  cluster: Pick<HBaseCluster, 'files'>;
  record: RunRecord;
}

export async function readArrivals(target: RecordPlace): Promise<Map<PeerId, number>> {
  const oldestFirst = (await listArrivals(target)).toSorted((a, b) => a.untilMs - b.untilMs);
  return new Map(oldestFirst.map(({ peerId, untilMs }) => [peerId, untilMs]));
}

export async function keepArrival(target: RecordPlace, arrival: { peerId: PeerId; untilMs: number }): Promise<void> {
  const { cluster, record } = target;
  const folder = toFolder(target);
  await cluster.files.create(`${folder}/${arrival.peerId}.${arrival.untilMs}`, '', { within: record.folder });
  for (const { name, peerId, untilMs } of await listArrivals(target))
    if (peerId === arrival.peerId && untilMs < arrival.untilMs) await cluster.files.remove(`${folder}/${name}`);
}

async function listArrivals(target: RecordPlace): Promise<{ name: string; peerId: PeerId; untilMs: number }[]> {
  return (await target.cluster.files.list(toFolder(target))).flatMap(({ name }) => {
    const [, peerId, untilMs] = /^(\w+)\.(\d+)$/.exec(name) ?? [];
    return peerId === undefined ? [] : [{ name, peerId, untilMs: Number(untilMs) }];
  });
}

const toFolder = ({ record }: RecordPlace): string => `${record.folder}/arrived`;
