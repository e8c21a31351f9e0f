/**
 * Finds the tables of an archive that were written without WAL. Such a write takes a sequence ID of its region, which no
 * archived entry has (H41).
 */
import type { ArchivedWal, ArchivePlan, ArchiveTick, ChainBreak } from '../../../workflows/contract/backup/archive.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import {
  addLogged,
  type IdLedger,
  type IdReading,
  listLastGaps,
  openLedger,
  settleGaps,
} from '../../facts/id-ledger.ts';
import { readOldestClockMs } from '../../facts/read-clocks.ts';
import { isBefore } from '../../hbase/versions.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { openSide } from '../../step/define-step.ts';
import { confirmGaps, type Verdict } from './confirm-gaps.ts';
import type { TickWorld } from './tick-world.ts';

const READING = 'archive-ids';

/** The last IDs of the regions, read before a tick closes the WALs. */
interface TickReading {
  /** By the worker's clock. */
  atMs: number;
  /** By the slowest server's. */
  clockMs: number;
  tables: Record<TableName, IdReading>;
}

/** What one tick leaves to the next. WARNING: stored in the archive's run record; only add optional fields. */
export interface IdAccounts {
  tables: Record<TableName, TableAccount>;
  /** The names of the recent WALs that the ledgers have. */
  wals: string[];
  /** When the last base backup for such writes was begun, by the servers' clocks. */
  baseMs?: number | undefined;
}

interface TableAccount extends IdLedger {
  /** The time up to which it is settled, by the servers' clocks. */
  clockMs: number;
  /** Its files have once confirmed a gap. */
  hasUnlogged?: true;
}

export interface AccountedIds {
  accounts: IdAccounts;
  breaks: ChainBreak[];
  /** What could not be checked. */
  blind: string[];
  /** The tables that have no edit and no unexplained ID, and so no write of any durability. */
  unwritten: Set<TableName>;
  /** Files have confirmed a gap of a region that is still open, so the servers' counters can have its writes. */
  hasCountedGap: boolean;
}

/** Every entry up to this reading must be in the tick's WALs, so call it before they are listed and closed. */
export async function keepTickReading({ input, cluster, world }: TickWorld, tables: TableName[]): Promise<TickReading> {
  const { record } = await openSide(input.run, world);
  return record.keepFirst(READING, async () => {
    const clockMs = await readOldestClockMs(cluster);
    const atMs = world.ctx.nowMs();
    const read = await cluster.readLastIds(tables);
    return { atMs, clockMs, tables: Object.fromEntries(read.map(({ table, ...ids }) => [table, { ...ids, atMs }])) };
  });
}

interface Accounting {
  plan: ArchivePlan;
  /** The tick that this one continues. */
  before: ArchiveTick | undefined;
  /** The tables that were created, dropped, replaced or altered since. Their ledgers begin anew. */
  changed: ReadonlySet<TableName>;
  /** False if a WAL is not closed yet. The next tick then explains its IDs. */
  isWhole: boolean;
  toMs: number;
}

export async function accountIds(
  tick: TickWorld,
  { plan, before, changed, isWhole, toMs }: Accounting,
): Promise<AccountedIds> {
  const { record } = await openSide(tick.input.run, tick.world);
  const reading = (await record.readKept(READING))?.value as TickReading | undefined;
  const old = before && (await readAccounts(tick, before.runId));
  const { fresh, names } = await readFreshWals(tick, { before, known: old?.wals ?? [] });
  const found: AccountedIds = {
    accounts: { tables: {}, wals: names, baseMs: old?.baseMs },
    breaks: [],
    blind: [],
    unwritten: new Set(),
    hasCountedGap: false,
  };
  for (const table of new Set([...plan.watched, ...changed])) {
    const pages = fresh.flatMap(({ startedMs, tables }) =>
      tables.filter((one) => one.table === table).map((one) => ({ ...one, startedMs })),
    );
    const read = isWhole ? reading?.tables[table] : undefined;
    const isChanged = changed.has(table);
    let ledger = old?.tables[table];
    if (ledger !== undefined) {
      addPages(ledger, pages, { read, isChanged });
      if (isWhole && reading !== undefined)
        await judgeTable(tick, { found, plan, table, ledger, pages, read, isChanged, toMs });
    }
    if (ledger === undefined || isChanged) {
      ledger = { ...(read ? openLedger(read) : { regions: {} }), clockMs: toMs };
      for (const { ids = {} } of pages) addLogged(ledger, ids);
      if (isWhole) settleGaps(ledger, read);
    }
    if (read && reading) ledger.clockMs = reading.clockMs;
    if (plan.watched.includes(table)) found.accounts.tables[table] = ledger;
  }
  return found;
}

/** What one of the tick's new WALs says about a table. */
type Page = ArchivedWal['tables'][number] & Pick<ArchivedWal, 'startedMs'>;

interface JudgedTable {
  found: AccountedIds;
  plan: ArchivePlan;
  table: TableName;
  ledger: TableAccount;
  pages: Page[];
  /** Absent for a table that is disabled or dropped. */
  read: IdReading | undefined;
  isChanged: boolean;
  toMs: number;
}

async function judgeTable({ cluster }: TickWorld, judged: JudgedTable): Promise<void> {
  const { found, table, ledger, pages, read, isChanged } = judged;
  const unexplained = isChanged ? listLastGaps(ledger, read) : settleGaps(ledger, read);
  const verdict = pages.some(({ ids }) => ids === undefined)
    ? { doubt: 'they have too many gaps' }
    : await confirmGaps({ cluster, table }, unexplained);
  if (verdict !== undefined) {
    found.hasCountedGap ||=
      'region' in verdict && unexplained.gaps.some((one) => one.region === verdict.region && one.isOpen);
    return take(verdict, judged);
  }
  const isKnown = read !== undefined && !isChanged && !Object.values(read.ids).includes(0);
  if (isKnown && pages.every(({ edits }) => edits === 0)) found.unwritten.add(table);
}

/**
 * A gap that the files cannot clear breaks the chain too. But every snapshot of an idle region leaves one, and on HBase 1.x
 * every increment (HB264). So on 1.x, and if the gateway cannot read the table's files, that would end every chain. There
 * it counts only for a table that is known to get writes without WAL.
 */
function take(verdict: NonNullable<Verdict>, { found, plan, table, ledger, toMs }: JudgedTable): void {
  if ('region' in verdict) ledger.hasUnlogged = true;
  const why =
    'region' in verdict
      ? `region ${verdict.region} has cells that are in no WAL`
      : `no WAL has some of its sequence IDs: ${verdict.doubt}`;
  const isEveryday = 'doubt' in verdict && (verdict.isUnreadable || isBefore(plan.cluster.version, '2.0.0'));
  if (isEveryday && !ledger.hasUnlogged) found.blind.push(`${table}: ${why}`);
  else found.breaks.push({ table, kind: 'unlogged', fromMs: ledger.clockMs, toMs, why });
}

/**
 * The first WALs of an archive began before its ledgers. They have regions that were gone by then, and openings that would
 * set a ledger back, as one after a crash does. The opening of a truncated region would too, since its IDs begin again.
 */
function addPages(
  ledger: TableAccount,
  pages: Page[],
  { read, isChanged }: Pick<JudgedTable, 'read' | 'isChanged'>,
): void {
  const { regions, clockMs } = ledger;
  const gone = new Set(
    pages
      .flatMap(({ closed, closedAtMs = [] }) => closed.filter((_, at) => (closedAtMs[at] ?? Infinity) < clockMs))
      .filter((region) => regions[region] === undefined && read?.ids[region] === undefined),
  );
  for (const { ids = {}, startedMs } of pages) {
    const mayHavePast = isChanged || startedMs < clockMs;
    for (const [region, logged] of Object.entries(ids)) {
      const marks = logged.marks.filter(([id]) => !mayHavePast || id > (regions[region]?.until ?? 0));
      if (!gone.has(region)) addLogged(ledger, { [region]: { ...logged, marks } });
    }
  }
}

/**
 * Reads the index from the oldest WAL that was open or kept at the last tick. A tick that has failed since may have
 * archived some of them, so this tick's own list is not enough.
 */
async function readFreshWals(
  { archive }: TickWorld,
  { before, known }: { before: ArchiveTick | undefined; known: readonly string[] },
): Promise<{ fresh: ArchivedWal[]; names: string[] }> {
  const sinceMs = Math.min(...(before?.held ?? []).map(({ startedMs }) => startedMs));
  const recent = await archive.listEntriesSince(sinceMs);
  const isKnown = new Set(known);
  const { wals } = await archive.readWals(recent.filter((name) => !isKnown.has(name)).map((name) => ({ name })));
  return { fresh: wals, names: recent };
}

async function openAccounts({ input, cluster, world }: TickWorld): Promise<{ record: RunRecord; folder: string }> {
  const record = (await world.deps.runs(cluster.name)).of(input.plan.archiveRunId);
  return { record, folder: record.digestsPath('sequence IDs') };
}

async function readAccounts(tick: TickWorld, runId: string): Promise<IdAccounts | undefined> {
  const text = await tick.cluster.files.read(`${(await openAccounts(tick)).folder}/${runId}`);
  return text === undefined ? undefined : (JSON.parse(text) as IdAccounts);
}

/** Call it before the tick is recorded. The accounts of the tick before stay, in case this one never is. */
export async function writeAccounts(
  tick: TickWorld,
  accounts: IdAccounts,
  before: ArchiveTick | undefined,
): Promise<void> {
  const { files } = tick.cluster;
  const { record, folder } = await openAccounts(tick);
  for (const { name } of await files.list(folder)) if (name !== before?.runId) await files.remove(`${folder}/${name}`);
  await files.create(`${folder}/${tick.input.run.runId}`, JSON.stringify(accounts), { within: record.planPath });
}
