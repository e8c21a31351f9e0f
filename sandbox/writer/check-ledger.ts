import { readFile } from 'node:fs/promises';

import { Failure } from '../../workflows/contract/failure.ts';
import { compareRow, type RowFinding } from './compare-row.ts';
import { addUnwritten, foldLedger, type RowHistory } from './expected-row.ts';
import { parseLedger, type Ledger, type LedgerFamily, type LedgerOp } from './ledger.ts';
import { readRows, type SeenRow, toRowKey } from './read-rows.ts';
import type { ScriptCluster } from './run-script.ts';

const TTL_TOLERANCE_MS = 10_000;

/**
 * How a cluster compares with a writer's ledger, the log of all its operations. `lost`, `resurrected` and `unexpected`
 * are empty if all is right.
 */
export interface LedgerCheck {
  /** Operations that the cluster acknowledged. */
  acknowledged: number;
  refused: number;
  /** Operations whose outcome is unknown, so that either result is correct. */
  ambiguous: number;
  /** What was acknowledged and cannot be read. */
  lost: RowFinding[];
  /** Versions that were deleted, replaced or have expired, but can still be read. */
  resurrected: RowFinding[];
  /** Versions in the writer's cells that it never wrote. */
  unexpected: RowFinding[];
  tables: string[];
  rows: number;
  /** Versions read. */
  cells: number;
}

/** Options of `checkLedger`. */
export interface LedgerCheckOptions {
  /** Path of a writer's ledger. */
  ledger: string;
  cluster: ScriptCluster;
  /** Checks only these. @default all tables of the ledger */
  tables?: readonly string[];
  /**
   * A time on the writer's clock. Operations that were in flight then may be present or absent, and later ones must be
   * absent.
   *
   * @default now
   */
  asOfMs?: number;
  /** Maps a table's name on the writer's first cluster to its name on this cluster, if the two differ. */
  renamed?: Readonly<Record<string, string>>;
  /** The clients have left this cluster, so its tables must be disabled. Each is enabled while it is read. */
  hasMoved?: boolean;
}

/** Reads every row the ledger touches from the cluster and compares all its versions with what was acknowledged. */
export async function checkLedger(options: LedgerCheckOptions): Promise<LedgerCheck> {
  const ledger = selectTables(parseLedger(await readFile(options.ledger, 'utf8')), options.tables);
  const { asOfMs = Number.POSITIVE_INFINITY } = options;
  const then = ledger.ops.filter(({ triedMs }) => triedMs <= asOfMs).map((op) => toOpAsOf(op, asOfMs));
  const histories = addUnwritten(
    foldLedger(then),
    ledger.ops.filter(({ triedMs }) => triedMs > asOfMs),
  );
  const seen = await readHistories(histories, options);
  const findings = histories.flatMap((history) => compareWithSeen({ history, seen, ledger }));
  const ofKind = (kind: RowFinding['kind']) => findings.filter((finding) => finding.kind === kind);
  const count = (outcome: string) => then.filter((op) => op.outcome === outcome).length;
  return {
    acknowledged: count('ACK'),
    refused: count('REFUSED'),
    ambiguous: count('AMBIGUOUS'),
    lost: ofKind('lost'),
    resurrected: ofKind('resurrected'),
    unexpected: ofKind('unexpected'),
    tables: [...new Set(ledger.ops.map(({ table }) => table))],
    rows: histories.length,
    cells: [...seen.values()].reduce((sum, { versions }) => sum + versions.length, 0),
  };
}

/** An operation that was in flight at that time has an unknown outcome. */
function toOpAsOf(op: LedgerOp, asOfMs: number): LedgerOp {
  const isAnswered = op.endedMs === undefined || op.endedMs <= asOfMs;
  return isAnswered || op.outcome === 'REFUSED' ? op : { ...op, outcome: 'AMBIGUOUS' };
}

function selectTables(ledger: Ledger, tables: readonly string[] | undefined): Ledger {
  return tables === undefined ? ledger : { ...ledger, ops: ledger.ops.filter(({ table }) => tables.includes(table)) };
}

function compareWithSeen({
  history,
  seen,
  ledger,
}: {
  history: RowHistory;
  seen: Map<string, SeenRow>;
  ledger: Ledger;
}): RowFinding[] {
  const row = seen.get(toRowKey(history));
  if (row === undefined) {
    throw new Failure('sandbox.failed', `Row ${history.row} of ${history.table} was not read; nothing is proven.`);
  }
  const families = toFamilies(ledger.families, history.table);
  return compareRow(history, row.versions, { families, readMs: row.readMs, ttlToleranceMs: TTL_TOLERANCE_MS });
}

function toFamilies(all: readonly LedgerFamily[], table: string): Map<string, LedgerFamily> {
  return new Map((Map.groupBy(all, (each) => each.table).get(table) ?? []).map((each) => [each.family, each]));
}

/** Reads the ledger's rows from the cluster. The result's keys use the table names of the writer's first cluster. */
async function readHistories(histories: RowHistory[], options: LedgerCheckOptions): Promise<Map<string, SeenRow>> {
  const rename = ({ table, row }: RowHistory) => ({ table: options.renamed?.[table] ?? table, row });
  const seen = await readRows(options.cluster, histories.map(rename), options);
  return new Map(
    histories.flatMap((history) => {
      const found = seen.get(toRowKey(rename(history)));
      return found === undefined ? [] : [[toRowKey(history), found]];
    }),
  );
}
