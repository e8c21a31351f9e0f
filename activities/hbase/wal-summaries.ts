import type { MapperWork } from '../jobs/jobs.ts';
import type { SumsQuestion, WalRowsPage } from './backup-verbs.ts';

/** What `readWalRows` is asked of every WAL of one cluster. */
export interface SummaryQuestion extends Pick<WalRowsPage, 'tables' | 'sinceMs'> {
  futureFromMs: number;
  sums: SumsQuestion;
}

export interface SummarizedWal extends Pick<WalRowsPage, 'uri' | 'bytes'> {
  /** The name of its summary. */
  file: string;
  startedMs: number;
}

/**
 * Input of `WalSummaries.java`.
 *
 * @param chains each has closed WALs of one group that follow each other.
 */
export function toSummaryWork(
  { tables, sinceMs, futureFromMs, sums }: SummaryQuestion,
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
      ...(order && { order: `${order.windowMs} ${order.skewMs} ${order.sampleOneIn}` }),
    },
    tasks: chains.map((chain, at) => ({
      name: `chain-${at}`,
      words: chain.flatMap(({ file, uri, bytes, startedMs }) => [file, uri, String(bytes), String(startedMs)]),
    })),
  };
}
