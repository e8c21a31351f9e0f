import type { ExportedTableFile, ImportRequest } from '../../../workflows/contract/backup/export.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import type { TableDescription } from '../../hbase/cluster.ts';
import { judgePhoenixCells } from '../../restoring/judge-phoenix-cells.ts';
import { judgeNamespaces } from '../../restoring/judge-return.ts';
import { type ArrivalFacts, judgeArrival } from './judge-restore.ts';
import { doesPeerMatch } from '../../hbase/peer-match.ts';
import { findingIf } from '../../facts/facts.ts';
import { judgeStateStore } from '../../facts/judge-side.ts';
import type { SchemaDoubts } from '../../facts/table-classes.ts';
import { findUncarried, judgeNewSchemas, toNewSchema } from '../../restoring/recreate-table.ts';
import { type BackupFinding, backupFinding } from '../../../workflows/contract/backup/finding-codes.ts';

export interface ImportedTableFacts {
  as: TableName;
  /** The table as the newest export that is applied has it. */
  exported: ExportedTableFile;
  found: (TableDescription & { hasRows: boolean }) | undefined;
}

export interface ImportJudgement extends Omit<ArrivalFacts, 'tables'> {
  request: ImportRequest;
  /** None when all were exported. */
  families: string[];
  namespaces: string[];
  tables: ImportedTableFacts[];
  /** About tables that are created. */
  doubts: SchemaDoubts;
}

/** Every reason why these tables should not be imported there, before anything is written. Pure. */
export function judgeTableImport(known: ImportJudgement): BackupFinding[] {
  const { tables, cluster, facts } = known;
  const created = tables.filter(({ found }) => found === undefined);
  const schemas = created.map(({ as, exported }) => toNewSchema(as, exported));
  return [
    ...judgeArrival({ ...known, tables: tables.map(({ exported }) => exported) }),
    ...judgeStateStore({ name: cluster, facts }),
    ...judgeNamespaces(known),
    ...judgeNewSchemas(schemas, known.doubts, { cluster, version: facts.version }),
    ...tables.flatMap((table) => [
      ...(table.found ? judgeExisting(table, known) : judgeAbsent(table, known)),
      ...judgePeers(table, known),
      ...judgePhoenixCells({ ...table, from: table.exported }, cluster),
    ]),
  ];
}

function judgeExisting({ as, exported, found }: ImportedTableFacts, known: ImportJudgement): BackupFinding[] {
  const { cluster, request } = known;
  if (!found) return [];
  const about = { cluster, table: as };
  const there = new Set(found.families.map(({ name }) => name));
  const missing = namesOf(exported, known).filter((name) => !there.has(name));
  return [
    ...findingIf(found.hasRows && !request.intoExisting, () =>
      backupFinding('import.has-data', {
        ...about,
        message: `${as} on ${cluster} holds data.`,
      }),
    ),
    ...findingIf(!found.enabled || found.readOnly, () =>
      backupFinding('import.not-writable', {
        ...about,
        message: `${as} on ${cluster} is ${found.enabled ? 'READONLY' : 'disabled'}.`,
      }),
    ),
    ...findingIf(missing.length > 0, () =>
      backupFinding('import.family', {
        ...about,
        message: `${as} on ${cluster} has no family ${missing.join(', ')}.`,
      }),
    ),
    ...findingIf(true, () =>
      backupFinding('import.exists', {
        ...about,
        message: `${as} exists: newer cells and delete markers in it hide what is imported, since timestamps are kept.`,
      }),
    ),
  ];
}

function judgeAbsent({ as, exported }: ImportedTableFacts, { cluster }: ImportJudgement): BackupFinding[] {
  const uncarried = findUncarried(exported);
  return findingIf(uncarried.length > 0, () =>
    backupFinding('import.attributes', {
      cluster,
      table: as,
      message: `${as} is created without these settings of the exported table: ${uncarried.join(', ')}.`,
    }),
  );
}

function namesOf({ families }: ExportedTableFile, { families: exported }: ImportJudgement): string[] {
  const names = families.map(({ name }) => name);
  return exported.length === 0 ? names : names.filter((name) => exported.includes(name));
}

function judgePeers({ as }: ImportedTableFacts, { facts, cluster }: ImportJudgement): BackupFinding[] {
  const peers = facts.peers.filter((peer) => doesPeerMatch(peer, as)).map(({ id }) => id);
  return findingIf(peers.length > 0, () =>
    backupFinding('import.replicated', {
      cluster,
      table: as,
      message: `Peer ${peers.join(', ')} of ${cluster} replicates ${as}: it ships the imported cells of every family with REPLICATION_SCOPE 1.`,
    }),
  );
}
