/** Finds holes, overlaps and closed regions. HBase neither alters such a table nor takes a snapshot of it (H116). */
import type { TableName } from '../../workflows/contract/names.ts';
import type { HBaseCluster, RegionInfo } from '../hbase/cluster.ts';
import type { StepContext } from '../step/context.ts';
import { waitUntil } from '../step/wait-until.ts';

const POLL_MS = 2_000;
/** A move, a split or the recovery of a server looks like a flaw for a while. */
const PASSING_MS = 60_000;

/** Returns a flaw of an enabled table that does not pass by itself, in words that follow "has". */
export async function findLastingFlaw(
  cluster: HBaseCluster,
  table: TableName,
  ctx: StepContext,
): Promise<string | undefined> {
  let lasting: string[] | undefined;
  return waitUntil({ ctx, everyMs: POLL_MS, limitMs: PASSING_MS, late: () => lasting?.[0] }, async () => {
    const now = listFlaws(await cluster.listRegions(table));
    lasting = lasting?.filter((flaw) => now.includes(flaw)) ?? now;
    if (lasting.length === 0) return { found: undefined };
    return { missing: `${table} has ${lasting[0]}`, cluster: cluster.name, table };
  });
}

function listFlaws(regions: readonly RegionInfo[]): string[] {
  const closed = regions.filter(({ online }) => !online).map(({ encodedName }) => `the closed region ${encodedName}`);
  return [findHoleOrOverlap(regions) ?? [], closed].flat();
}

/** Keys in hex sort as their bytes do. The empty key is the start of the first region and the end of the last one. */
export function findHoleOrOverlap(regions: readonly RegionInfo[]): string | undefined {
  let reached: string | undefined = '';
  for (const { startKey, endKey } of regions.toSorted(
    (a, b) => Number(a.startKey > b.startKey) - Number(a.startKey < b.startKey),
  )) {
    if (reached === undefined || startKey < reached) return `regions that overlap at ${formatKey(startKey)}`;
    if (startKey > reached) break;
    reached = endKey === '' ? undefined : endKey;
  }
  return reached === undefined ? undefined : `no region for the rows from ${formatKey(reached)}`;
}

/** Writes a key as HBase's shell reads it. */
export function formatKey(hex: string): string {
  const letters = [...Buffer.from(hex, 'hex')].map((byte) => {
    const letter = String.fromCodePoint(byte);
    return /[\w.:-]/.test(letter) ? letter : `\\x${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  });
  return `"${letters.join('')}"`;
}
