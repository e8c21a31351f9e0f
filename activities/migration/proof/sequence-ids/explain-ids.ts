/**
 * Explains every sequence ID that the regions have taken since the last round (H19). Most are in the WALs. For the
 * others, the region's newer files name the rows to compare. If they cannot, the region is compared whole.
 */
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { formatBytes, plural } from '../../../../workflows/contract/quantities.ts';
import type { Side } from '../../../../workflows/contract/run.ts';
import type { Counting } from '../counting.ts';
import type { OpenRound } from '../round.ts';
import { divide } from '../sums/divide.ts';
import { settleLedger, type Suspects } from '../../../facts/id-ledger.ts';
import { type IdReadings, readKeptIds, readLastIds, toWindowIdsName, waitForLastIds } from './last-ids.ts';
import { noteSkipsWal } from './skips-wal.ts';

const SIDES: readonly Side[] = ['source', 'target'];
/** Together, these two limits keep a reply of the agent at some tens of MB. */
const REGIONS_AT_ONCE = 32;
const MAX_ROWS_OF_REGION = 20_000;
/** A round reads regions through the gateways. Beyond this size, a whole compare is quicker, since it can use jobs. */
const MAX_WHOLE_BYTES = 8 * 1024 ** 3;

export type RoundIds = Record<Side, IdReadings>;

/**
 * Reads the IDs up to which a round explains. Every entry with one of them must be in the round's WALs. So call this
 * before the WALs are rolled, unless writes are stopped.
 */
export async function readRoundIds({ sides, tables, purpose, world: { ctx } }: OpenRound): Promise<RoundIds> {
  const names = [...tables].flatMap(([table, { isDisabled }]) => (isDisabled ? [] : [table]));
  const read = (side: Side): Promise<IdReadings> => {
    // A renewal's WALs were closed by the step before it.
    if (purpose.kind === 'renewal') return readKeptIds(sides[side], toWindowIdsName(purpose.next));
    return (purpose.kind === 'fence' ? waitForLastIds : readLastIds)({ cluster: sides[side].cluster, ctx }, names);
  };
  const [source, target] = await Promise.all([read('source'), read('target')]);
  return { source, target };
}

/** Call it when the round has counted all its WALs. It queues the rows to read. */
export async function explainIds(counting: Counting, ids: RoundIds): Promise<void> {
  await Promise.all(SIDES.map((side) => explainSide(counting, { side, readings: ids[side] })));
}

type SuspectRegion = Suspects['byIds'][number] & { table: TableName };

async function explainSide(
  counting: Counting,
  { side, readings }: { side: Side; readings: IdReadings },
): Promise<void> {
  const { round, checkpoint } = counting;
  const whole = new Map<TableName, Set<string>>();
  const suspects: SuspectRegion[] = [];
  for (const [table, entry] of Object.entries(checkpoint.tables)) {
    const reading = readings[table];
    if (reading === undefined) continue;
    const ledger = ((entry.ids ??= {})[side] ??= { regions: {} });
    // A round that has run since this renewal's window closed has already explained more.
    if (round.purpose.kind === 'renewal' && reading.atMs <= (ledger.readAtMs ?? 0)) continue;
    const found = settleLedger(ledger, reading, side === 'target' || entry.skipsWal !== true);
    whole.set(table, new Set(found.whole));
    suspects.push(...found.byIds.map((one) => ({ ...one, table })));
  }
  for (const some of divide(suspects, REGIONS_AT_ONCE, () => 1))
    for (const { table, region } of await listRows(counting, { side, suspects: some })) whole.get(table)?.add(region);
  for (const [table, regions] of whole)
    if (regions.size > 0) await compareWhole(counting, { side, table, regions: [...regions], readings });
}

/** @returns the regions whose files cannot name the rows. */
async function listRows(
  counting: Counting,
  { side, suspects }: { side: Side; suspects: SuspectRegion[] },
): Promise<SuspectRegion[]> {
  const { round, rows } = counting;
  const { cluster } = round.sides[side];
  const asked = suspects.map(({ table, region, ranges }) => ({ table, region, ranges }));
  const answers = await cluster.listRowsByIds(asked, MAX_ROWS_OF_REGION);
  const left: SuspectRegion[] = [];
  for (const [at, suspect] of suspects.entries()) {
    const { table, region, isExact } = suspect;
    const answer = answers[at] ?? { whyNot: 'the agent has left it out' };
    if ('whyNot' in answer) {
      round.world.ctx.log(`${cluster.name}: ${table}: no WAL has some sequence IDs of ${region}, and ${answer.whyNot}`);
      left.push(suspect);
      continue;
    }
    rows.add(table, answer.rows);
    if (side === 'source' && isExact && answer.hasMatch) await takeUnlogged(counting, table, answer.rows);
  }
  await rows.readIfMany();
  return left;
}

async function takeUnlogged(counting: Counting, table: TableName, rows: readonly string[]): Promise<void> {
  const { round, checkpoint } = counting;
  counting.keepUnlogged(table, rows);
  const entry = checkpoint.tables[table];
  if (entry === undefined || entry.skipsWal) return;
  entry.skipsWal = true;
  await noteSkipsWal(round.sides.source, table);
}

async function compareWhole(
  { round, rows }: Counting,
  { side, table, regions, readings }: { side: Side; table: TableName; regions: string[]; readings: IdReadings },
): Promise<void> {
  const { cluster } = round.sides[side];
  const share = regions.length / Object.keys(readings[table]?.ids ?? {}).length;
  const bytes = share * (round.plan.tables.find((one) => one.table === table)?.sizeBytes ?? 0);
  const which = `${plural(regions.length, 'region')} of ${table}`;
  round.world.ctx.log(`${cluster.name}: comparing ${which} whole, which may have writes without WAL`);
  if (bytes <= MAX_WHOLE_BYTES) return rows.readWhole(table, { cluster, regions });
  const message = `${cluster.name}: ${which}, with about ${formatBytes(bytes)}, may have writes without WAL.`;
  rows.fail(table, new Failure('verify.outdated', message, { cluster: cluster.name, table }));
}
