import type { BackupRequest } from '../../../workflows/contract/backup/requests/back-up-tables.ts';
import { COPY_LIMITS } from '../../../workflows/contract/copy.ts';
import type { ClusterFacts } from '../../hbase/fact-verbs.ts';
import { isYarn } from '../../hbase/map-reduce.ts';

/** A mapper that copies less is not worth its start. */
const LEAST_MAPPER_BYTES = 1024 ** 3;
/** With the default of four tables at a time, a run has two mappers for each region server. */
const SERVERS_PER_MAPPER = 2;

interface Sharing {
  request: Pick<BackupRequest, 'copy'>;
  facts: Pick<ClusterFacts, 'liveServers' | 'settings'>;
  hasMapperLimit: boolean;
}

type Sized = { sizeBytes: number; mappers?: number };

/**
 * Divides a budget of mappers by the tables' sizes, so that the tables that are copied at the same time never exceed it. The largest
 * table comes first, since it would otherwise run alone at the end.
 */
export function shareMappers<Table extends Sized>(tables: Table[], sharing: Sharing): Table[] {
  const { mappers: usual, parallelTables } = sharing.request.copy;
  const countUseful = ({ sizeBytes }: Table): number => Math.max(usual, Math.ceil(sizeBytes / LEAST_MAPPER_BYTES));
  if (sharing.hasMapperLimit || !isYarn(sharing.facts) || tables.every((table) => countUseful(table) === usual))
    return tables;

  let lanes = Math.min(parallelTables, tables.length);
  let mappersLeft = findBudget(sharing, lanes);
  let bytesLeft = tables.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  return tables
    .toSorted((a, b) => b.sizeBytes - a.sizeBytes)
    .map((table) => {
      const most = Math.min(countUseful(table), COPY_LIMITS.mappers.most);
      const fillsLane = table.sizeBytes * lanes > bytesLeft;
      if (!fillsLane) return { ...table, mappers: Math.min(most, Math.floor(mappersLeft / lanes)) };
      lanes -= 1;
      const mappers = Math.min(most, Math.round((mappersLeft * table.sizeBytes) / bytesLeft), mappersLeft - lanes);
      mappersLeft -= mappers;
      bytesLeft -= table.sizeBytes;
      return { ...table, mappers };
    });
}

function findBudget({ request: { copy }, facts }: Sharing, lanes: number): number {
  // A bandwidth is that of each mapper, so more mappers would exceed the total that the user has reckoned with.
  if (copy.bandwidthMb > 0) return lanes * copy.mappers;
  return copy.parallelTables * Math.max(copy.mappers, Math.floor(facts.liveServers.length / SERVERS_PER_MAPPER));
}
