import { chooseCompareMethod } from '../../../workflows/contract/comparing/compare-tables.ts';
import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import { formatBytes } from '../../../workflows/contract/quantities.ts';
import { isYarn } from '../../hbase/map-reduce.ts';
import { findingIf, type PreflightFacts } from '../../facts/facts.ts';

/** Who reads what is compared, and whether it can. */
export function judgeCompare(facts: PreflightFacts): PreflightFinding[] {
  return [...judgeEngines(facts), ...judgeCounting(facts), ...judgeWalReading(facts)];
}

/** Small rows of the wave, by one core of a gateway (docs/sizing.md); a link of 1 Gbit/s carries no more. */
const READ_BYTES_PER_SECOND = 100 * 1_024 ** 2;

/** WALs have the writes of all tables, and one agent reads them for bulk loads and for touched rows. */
function judgeWalReading({ source, target }: PreflightFacts): PreflightFinding[] {
  return [source, target].flatMap(({ name, wals: { bytesPerSecond } }) =>
    findingIf(bytesPerSecond > READ_BYTES_PER_SECOND, () =>
      preflightFinding('wal.read-limit', {
        cluster: name,
        message:
          `${name} writes ${formatBytes(bytesPerSecond)} of WALs per second, and one core of its gateway reads about ` +
          `${formatBytes(READ_BYTES_PER_SECOND)}. If the gateway falls behind, bulk loads are seen late, and the compare ` +
          'before the cutover takes longer than `maxWritePause`.',
      }),
    ),
  );
}

/** What reads the large tables to prove them, where that is not the cluster's own engine. */
function judgeEngines({ request, source, target, tables }: PreflightFacts): PreflightFinding[] {
  const large = tables.filter((table) => chooseCompareMethod(request.verify, table.source) === 'jobs');
  const bytes = large.reduce((sum, table) => sum + table.source.sizeBytes, 0);
  return [source, target].flatMap(({ name, facts }) =>
    findingIf(large.length > 0 && !isYarn(facts), () =>
      preflightFinding('compare.one-process', {
        cluster: name,
        message: `MapReduce of ${name} is local: one process on its gateway reads ${large.map(({ table }) => table).join(', ')} (${formatBytes(bytes)}) to prove the copy.`,
        fix: 'If that takes too long, set mapreduce.framework.name=yarn in the mapred-site.xml of the gateway.',
      }),
    ),
  );
}

/** Jobs compare cells, so rows are always counted by the agents. */
function judgeCounting({ request: { verify }, source, tables }: PreflightFacts): PreflightFinding[] {
  const large = tables.filter((table) => chooseCompareMethod({ ...verify, level: 'cells' }, table.source) === 'jobs');
  return findingIf(verify.level === 'rows' && large.length > 0, () =>
    preflightFinding('compare.one-process', {
      cluster: source.name,
      message: `With "level": "rows", one process on each gateway reads ${large.map(({ table }) => table).join(', ')}, also where there is YARN.`,
      fix: 'Use "level": "cells": jobs read large tables then, and it proves more.',
    }),
  );
}
