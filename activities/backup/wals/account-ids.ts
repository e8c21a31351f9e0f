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
  openLedger,
  settleLedger,
  type Suspects,
} from '../../facts/id-ledger.ts';
import { readOldestClockMs } from '../../facts/read-clocks.ts';
import type { LoggedIds } from '../../hbase/sequence-verbs.ts';
import type { RunRecord } from '../../run-record/run-record.ts';
import { openSide } from '../../step/define-step.ts';
import type { TickWorld } from './tick-world.ts';

const READING = 'archive-ids';
const REGIONS_AT_ONCE = 32;
/** One row would confirm a gap. More are allowed since old cells lose their IDs in a compaction, and are listed too. */
const MAX_ROWS = 1_000;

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
  /** The tables that were created, replaced or altered since. Their ledgers begin anew. */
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
  };
  for (const table of plan.watched) {
    const read = isWhole ? reading?.tables[table] : undefined;
    const earlier = changed.has(table) ? undefined : old?.tables[table];
    const ledger: TableAccount = earlier ?? { ...(read ? openLedger(read) : { regions: {} }), clockMs: toMs };
    const pages = fresh.flatMap(({ startedMs, tables }) =>
      tables.filter((one) => one.table === table).map((one) => ({ ...one, startedMs })),
    );
    for (const { ids = {}, startedMs } of pages)
      addLogged(ledger, earlier && startedMs < earlier.clockMs ? withoutPast(ids, earlier) : ids);
    found.accounts.tables[table] = ledger;
    if (read === undefined || reading === undefined) continue;
    const suspects = settleLedger(ledger, read, true);
    const fromMs = ledger.clockMs;
    ledger.clockMs = reading.clockMs;
    if (earlier === undefined) continue;
    const verdict = pages.some(({ ids }) => ids === undefined)
      ? { doubt: 'they have too many gaps' }
      : await confirm(tick, table, suspects);
    take(found, { table, verdict, span: { fromMs, toMs }, ledger });
    const isSilent = pages.every(({ edits }) => edits === 0) && !Object.values(read.ids).includes(0);
    if (verdict === undefined && isSilent) found.unwritten.add(table);
  }
  return found;
}

/**
 * The first WALs of an archive began before its ledgers. An opening from that time would set a ledger back, as one after a
 * crash does.
 */
function withoutPast(page: Record<string, LoggedIds>, { regions }: IdLedger): Record<string, LoggedIds> {
  return Object.fromEntries(
    Object.entries(page).map(([name, ids]) => {
      const marks = ids.marks.filter(([id]) => id > (regions[name]?.until ?? 0));
      return [name, { ...ids, marks }];
    }),
  );
}

/** undefined if the files have no cell of a gap. */
type Verdict = { region: string } | { doubt: string } | undefined;

async function confirm({ cluster }: TickWorld, table: TableName, { byIds, whole }: Suspects): Promise<Verdict> {
  let verdict: Verdict = whole.length === 0 ? undefined : { doubt: `those of region ${whole[0]} have no past` };
  for (let at = 0; at < byIds.length; at += REGIONS_AT_ONCE) {
    const some = byIds.slice(at, at + REGIONS_AT_ONCE);
    const answers = await cluster.listRowsByIds(
      some.map(({ region, ranges }) => ({ table, region, ranges })),
      MAX_ROWS,
    );
    for (const [index, { region, isExact }] of some.entries()) {
      const answer = answers[index] ?? { whyNot: 'the agent has left it out' };
      if (answer.hasMatch === true && isExact) return { region };
      const why =
        'whyNot' in answer ? answer.whyNot : answer.rows.length > 0 && 'its files have cells that may be from it';
      if (why !== false) verdict ??= { doubt: `those of region ${region} have a gap, and ${why}` };
    }
  }
  return verdict;
}

interface JudgedTable {
  table: TableName;
  verdict: Verdict;
  span: Pick<ChainBreak, 'fromMs' | 'toMs'>;
  ledger: TableAccount;
}

/**
 * The flush of an empty region leaves a gap too (HB264), which the files cannot clear after a compaction or a split. So a doubt
 * breaks only the chain of a table that is known to get such writes.
 */
function take({ breaks, blind }: AccountedIds, { table, verdict, span, ledger }: JudgedTable): void {
  if (verdict === undefined) return;
  if ('region' in verdict) ledger.hasUnlogged = true;
  const why =
    'region' in verdict
      ? `region ${verdict.region} has cells that are in no WAL`
      : `no WAL has some of its sequence IDs: ${verdict.doubt}`;
  if (ledger.hasUnlogged) breaks.push({ table, kind: 'unlogged', ...span, why });
  else blind.push(`${table}: ${why}`);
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
