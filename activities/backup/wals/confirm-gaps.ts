/** Looks in a table's files for cells from the gaps in its sequence IDs. */
import type { TableName } from '../../../workflows/contract/names.ts';
import type { Gaps, RegionGaps } from '../../facts/id-ledger.ts';
import type { RegionIdRanges, SequenceVerbs } from '../../hbase/sequence-verbs.ts';

const REGIONS_AT_ONCE = 32;
/** One row would confirm a gap. More are allowed since old cells lose their IDs in a compaction, and are listed too. */
const MAX_ROWS = 1_000;

/** undefined if the files have no cell of a gap. */
export type Verdict = { region: string } | Doubt | undefined;

interface Doubt {
  doubt: string;
  isUnreadable?: boolean | undefined;
}

interface Search {
  cluster: SequenceVerbs;
  table: TableName;
}

/**
 * The files that flushes wrote are read first. They have every cell, also after a compaction, a split or a drop, but
 * HBase deletes them some minutes after such an event. An open region is then judged by the files that it has now.
 */
export async function confirmGaps(search: Search, { gaps, whole }: Gaps): Promise<Verdict> {
  const doubts = whole.map((region): Doubt => ({ doubt: `those of region ${region} have no past` }));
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
      if (isDoubt(verdict)) doubts.push(verdict);
      else if (verdict !== undefined) return verdict;
    }
  }
  // An unreadable file may be no break, so it must not hide another doubt.
  return doubts.find(({ isUnreadable }) => !isUnreadable) ?? doubts[0];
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

const isDoubt = (verdict: Verdict): verdict is Doubt => verdict !== undefined && 'doubt' in verdict;

const toDoubt = (region: string, why: string): Doubt => ({
  doubt: `those of region ${region} have a gap, and ${why}`,
});
