import { Failure } from '../../../../workflows/contract/failure.ts';
import type { VerificationVerdict } from '../../../../workflows/contract/migration/status.ts';
import type { PeerId, TableName } from '../../../../workflows/contract/names.ts';
import { plural } from '../../../../workflows/contract/quantities.ts';
import type { RunRef } from '../../../../workflows/contract/run.ts';
import { type JudgedRows, toComparedRows } from '../../../comparing/compared-rows.ts';
import type { Comparison, Tally } from '../../../comparing/comparison.ts';
import { keepExamples } from '../../../comparing/keep-examples.ts';
import { judgeSuspects, type Recheck } from '../../../comparing/recheck-rows.ts';
import {
  EXACT_RULES,
  type JudgeOptions,
  LIVE_REPAIR_RULES,
  LIVE_RULES,
  type RecheckRules,
} from '../../../comparing/recheck-rules.ts';
import { judgeAndRepair, type RepairOptions } from '../../../comparing/repair-rows.ts';
import { digestOf } from '../../../digest.ts';
import { toFreeMarker } from '../../../replication/marker-takers.ts';
import { areClosedWalsShipped } from '../../../replication/shipped.ts';
import type { StepDeps } from '../../../step/deps.ts';
import { waitUntil } from '../../../step/wait-until.ts';
import { measureDrain } from '../../draining/measure-drain.ts';
import { listMissingSentinels, putSentinels, type Sentinels } from '../../draining/sentinels.ts';

const ARRIVAL_LIMIT_MS = 3_000;
/** The limit allows for the WAL roll, which alone takes up to 2 s. */
const DRAIN_LIMIT_MS = 10_000;
const POLL_MS = 100;

type LivePeer = { peerId: PeerId; markerTable?: TableName | undefined };

export interface FirstCheck {
  run: RunRef;
  comparison: Comparison;
  tally: Tally;
  /** Absent if the agents have read the rows. */
  method?: 'jobs' | 'files';
  scope: VerificationVerdict['scope'];
  showKeys: boolean;
  /** Absent inside the fence, where no edits are in flight. */
  live?: LivePeer;
  /** A cutover waits for this verdict. Busy rows are left to its fence, where they rest. */
  isAwaited?: boolean | undefined;
  /** Set if the table has shown a write without WAL: rows that have had one since the last proof. */
  unlogged?: ReadonlySet<string> | undefined;
  /** Set if the target is repaired. */
  repair?: Omit<RepairOptions, keyof JudgeOptions> | undefined;
}

export interface JudgedTable {
  verdict: VerificationVerdict;
  /** The rows that were not seen equal, which the next round of the proof has to read. */
  carried: string[];
}

/**
 * Rechecks the rows that differed, and returns the verdict.
 *
 * @throws Failure `cutover.failed` if a row stays unjudged inside the fence, since no later round would read it.
 */
export async function judgeTable(check: FirstCheck, deps: StepDeps): Promise<JudgedTable> {
  const { comparison, tally, live, repair } = check;
  const options = {
    comparison,
    rules: chooseRules(check),
    isCaughtUp: () => (live ? isCaughtUp(comparison, live) : Promise.resolve(true)),
  };
  const found = repair ? await judgeAndRepair(tally, { ...options, ...repair }) : await judgeSuspects(tally, options);
  const recheck = { ...found, ...withoutWaitingFor(check.unlogged, found) };
  const { unjudged = 0 } = recheck;
  if (!live && unjudged > 0 && recheck.different.length === 0) {
    const { source, table } = comparison;
    const message = `${source.name}: ${plural(unjudged, 'row')} of ${table.table} kept changing although writes are stopped, and could not be compared.`;
    throw new Failure('cutover.failed', message, { cluster: source.name, table: table.table });
  }
  const carried = [...recheck.moving, ...recheck.different.map(({ row }) => row)];
  return { verdict: await toVerdict({ ...check, recheck }, deps), carried };
}

function chooseRules({ live, repair, isAwaited }: FirstCheck): RecheckRules {
  if (!live) return EXACT_RULES;
  if (repair) return LIVE_REPAIR_RULES;
  return isAwaited === true ? { ...LIVE_RULES, busy: undefined } : LIVE_RULES;
}

/**
 * A row that keeps changing is usually left to the next round, since replication will bring its writes. It never brings
 * those without WAL, so such a row is different now, and not only inside the fence.
 */
function withoutWaitingFor(unlogged: FirstCheck['unlogged'], recheck: Recheck): Pick<Recheck, 'different' | 'moving'> {
  const { lost = [], moving = [] } = Object.groupBy(recheck.moving, (row) => (unlogged?.has(row) ? 'lost' : 'moving'));
  return { different: [...recheck.different, ...lost.map((row) => ({ row, kind: 'otherCells' }) as const)], moving };
}

/** The verdict states what was proven and up to which time, and never more (I8). */
export async function toVerdict(judged: FirstCheck & JudgedRows, deps: StepDeps): Promise<VerificationVerdict> {
  const { comparison, scope, recheck } = judged;
  const { table, level } = comparison;
  const rows = toComparedRows(judged);
  const { result, differentRows } = rows;
  const onlyOnTarget = recheck.different.filter(({ kind }) => kind === 'onlyOnTarget').length;
  const { examplesFile, exampleRows } = await keepExamples({ ...judged, different: recheck.different }, deps);
  return {
    table: table.table,
    method: judged.method ?? (level === 'rows' ? 'counts' : 'agents'),
    scope,
    provenUntilMs: comparison.provenUntilMs,
    ...rows,
    ...(onlyOnTarget > 0 && { onlyOnTarget }),
    ...(judged.unlogged && { skipsWal: true }),
    ...(recheck.isTooLarge && { needsCopy: true }),
    ...(examplesFile && { examplesFile }),
    ...(exampleRows && {
      exampleKeys: exampleRows.map(({ row }) => row),
      exampleRowKeys: exampleRows.map(({ key }) => key),
    }),
    digest: digestVerdict({ table: table.table, level, result, differentRows }),
  };
}

/**
 * The digest by which an approval names a verdict. It leaves out times and row totals, so that the same verdict for a
 * later window does not invalidate an approval (H36).
 */
export function digestVerdict(verdict: {
  table: string;
  level: Comparison['level'];
  result: VerificationVerdict['result'];
  differentRows: number;
}): string {
  return digestOf(verdict);
}

/**
 * Has everything written before now been shipped? The WALs that are closed now must leave the queues, and test rows in
 * the marker table must arrive on the target. Without a marker table, the open WALs are rolled and must leave the
 * queues too. The result only decides whether a differing row may still be in flight. The cutover relies on the
 * stricter `judgeDrained`.
 */
async function isCaughtUp(comparison: Comparison, { peerId, markerTable: planned }: LivePeer): Promise<boolean> {
  const { ctx, source, target } = comparison;
  if (!(await areClosedWalsShipped(ctx, async () => [await source.readPeerQueues(peerId)]))) return false;
  const markerTable = await toFreeMarker(source, planned);
  if (markerTable === undefined) {
    const peerIds = [peerId];
    return (await measureDrain({ ctx, source, target, peerIds, timeLimitMs: DRAIN_LIMIT_MS })) !== undefined;
  }
  const sentinels: Sentinels = new Map();
  await putSentinels({ source, markerTable }, { sentinels, value: `look.${comparison.table.table}.${ctx.nowMs()}` });
  return waitUntil<boolean>({ ctx, everyMs: POLL_MS, limitMs: ARRIVAL_LIMIT_MS, late: () => false }, async () => {
    const { length } = await listMissingSentinels({ target, markerTable }, sentinels);
    return length === 0 ? { found: true } : { missing: `${length} probe rows are on their way` };
  });
}
