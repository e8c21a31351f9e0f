import type { MapperWork } from '../jobs/jobs.ts';
import type { SumsQuestion, WalRowsPage } from './backup-verbs.ts';
import type { ReplicatedCells } from './target-write-verbs.ts';

/** The part of a `readWalRows` request that is the same for every WAL of one cluster. */
export interface SummaryQuestion extends Pick<WalRowsPage, 'tables' | 'sinceMs'> {
  futureFromMs: number;
  sums: SumsQuestion;
  counted: ReplicatedCells;
}

export interface SummarizedWal extends Pick<WalRowsPage, 'uri' | 'bytes'> {
  /** The name of the file that gets the WAL's summary. */
  file: string;
  startedMs: number;
}

/**
 * Builds the input of `WalSummaries.java`.
 *
 * @param chains Each chain has consecutive closed WALs of one WAL group.
 */
export function toSummaryWork(
  { tables, sinceMs, futureFromMs, sums, counted }: SummaryQuestion,
  { folder, chains }: { folder: string; chains: readonly SummarizedWal[][] },
): MapperWork {
  const summed = sums.tables.map(({ table, listedFromMs = 0, listedUntilMs = 0, leftOut }) =>
    [table, listedFromMs, listedUntilMs, ...leftOut.map((family) => Buffer.from(family).toString('hex'))].join(' '),
  );
  const { order } = sums;
  return {
    mapper: 'proof.WalSummaries',
    folder,
    own: {
      tables: tables.join(','),
      since: String(sinceMs),
      future: String(futureFromMs),
      salt: sums.salt,
      summed: summed.join(','),
      ...(counted.sourceId !== undefined && { source: counted.sourceId }),
      ...(counted.leftOut.length > 0 && { 'left-out': counted.leftOut.join(',') }),
      ...(order && { order: `${order.windowMs} ${order.skewMs} ${order.sampleOneIn}` }),
    },
    tasks: chains.map((chain, at) => ({
      name: `chain-${at}`,
      words: chain.flatMap(({ file, uri, bytes, startedMs }) => [file, uri, String(bytes), String(startedMs)]),
    })),
  };
}
