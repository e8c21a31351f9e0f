/** Looks in a table's files for cells from the gaps in its sequence IDs. */
import type { TableName } from '../../../workflows/contract/names.ts';
import type { RegionGaps } from '../../facts/id-ledger.ts';
import type { RegionIdRanges, SequenceVerbs } from '../../hbase/sequence-verbs.ts';

const REGIONS_AT_ONCE = 32;
/** One row would confirm a gap. More are allowed since old cells lose their IDs in a compaction, and are listed too. */
const MAX_ROWS = 1_000;

/** undefined if the files have no cell of a gap. */
export type Verdict = { region: string } | { doubt: string; isUnreadable?: boolean | undefined } | undefined;

interface Search {
  cluster: SequenceVerbs;
  table: TableName;
}

/**
 * The files that flushes wrote are read first. They have every cell, also after a compaction, a split or a drop, but
 * HBase deletes them some minutes after such an event. An open region is then judged by the files that it has now.
 */
export async function confirmGaps(search: Search, gaps: readonly RegionGaps[]): Promise<Verdict> {
  let doubt: Verdict;
  for (let at = 0; at < gaps.length; at += REGIONS_AT_ONCE) {
    const some = gaps.slice(at, at + REGIONS_AT_ONCE);
    const verdicts = await judge(
      search,
      some.filter(({ flushed }) => flushed !== undefined),
    );
    const left = some.filter(({ region }) => !verdicts.has(region) || isDoubt(verdicts.get(region)));
    const open = left.flatMap((one) => (one.isOpen ? [{ ...one, flushed: undefined }] : []));
    for (const [region, verdict] of await judge(search, open)) verdicts.set(region, verdict);
    for (const { region } of some) {
      const verdict = verdicts.has(region) ? verdicts.get(region) : toDoubt(region, 'its flushes are not all known');
      if (isDoubt(verdict)) doubt ??= verdict;
      else if (verdict !== undefined) return verdict;
    }
  }
  return doubt;
}

async function judge({ cluster, table }: Search, gaps: readonly RegionGaps[]): Promise<Map<string, Verdict>> {
  if (gaps.length === 0) return new Map();
  const asked = gaps.map(({ region, ranges, flushed, isOpen, untilId }): RegionIdRanges => ({
    table,
    region,
    ranges,
    ...(flushed && { flushed: { files: flushed, ...(isOpen && { untilId }) } }),
  }));
  const answers = await cluster.listRowsByIds(asked, MAX_ROWS);
  return new Map(
    gaps.map(({ region, isExact }, at): [string, Verdict] => {
      const answer = answers[at] ?? { whyNot: 'the agent has left it out' };
      if (answer.hasMatch === true && isExact) return [region, { region }];
      if ('whyNot' in answer) return [region, { ...toDoubt(region, answer.whyNot), isUnreadable: answer.isUnreadable }];
      return [region, answer.rows.length > 0 ? toDoubt(region, 'its files have cells that may be from it') : undefined];
    }),
  );
}

const isDoubt = (verdict: Verdict): boolean => verdict !== undefined && 'doubt' in verdict;

const toDoubt = (region: string, why: string): { doubt: string } => ({
  doubt: `those of region ${region} have a gap, and ${why}`,
});
