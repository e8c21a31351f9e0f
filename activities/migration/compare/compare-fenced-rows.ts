import { type CompareInsideFenceInput, isComparedWhole } from '../../../workflows/contract/migration/compare.ts';
import { isLive } from '../../../workflows/contract/migration/plan.ts';
import type { VerificationVerdict } from '../../../workflows/contract/migration/status.ts';
import type { Side } from '../../../workflows/contract/run.ts';
import { openSide, type StepWorld } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import {
  compareTouched,
  type FollowedWals,
  type TouchedCompare,
  type TouchedLook,
  type WalMemory,
} from './compare-touched.ts';
import { HELD_UP_MS } from '../../facts/read-clocks.ts';
import { inParallel } from '../../in-parallel.ts';
import { judgeTable } from './judge-table.ts';
import { findReplaced } from './replaced-tables.ts';
import { closeWindow } from '../proof-window/open-window.ts';
import { openSides, type WindowSide } from '../proof-window/window-holders.ts';
import { listWindowWals } from '../proof-window/window-wals.ts';
import { startFencedProof } from './start-proof.ts';

const TABLES_AT_ONCE = 8;

export type FencedTable = CompareInsideFenceInput['tables'][number];
type FencedWindow = CompareInsideFenceInput & { memory: WalMemory };

export function isComparedByWals(fenced: FencedTable, fullInsideFenceCells: number): boolean {
  return !isLive(fenced.table) || !isComparedWhole(fenced, fullInsideFenceCells);
}

/**
 * Compares inside the fence every row that the WALs since the last proof touch. The drain has rolled the source's; the
 * target's are rolled here, so that what someone else has written there is synced.
 */
export async function compareFencedRows(input: FencedWindow, world: StepWorld): Promise<VerificationVerdict[]> {
  if (input.tables.length === 0) return [];
  const comparing = prepareCompare(input, { world, rolled: ['target'] }).then((compare) =>
    compareTouched({ ...compare, memory: input.memory }),
  );
  const [{ looks }] = await Promise.all([comparing, requireSameTables(input, world)]);
  return inParallel({ items: looks, limit: TABLES_AT_ONCE }, (look) => judge(input, { look, world }));
}

/** Lists the WALs since the last proof, after a roll of these sides, and reads what `followWals` has seen of them. */
export async function prepareCompare(
  input: CompareInsideFenceInput,
  { world, rolled }: { world: StepWorld; rolled: readonly Side[] },
): Promise<TouchedCompare> {
  const { run, level, window } = input;
  const list = async (side: WindowSide): Promise<TouchedCompare['sides'][number]> => {
    if (rolled.includes(side.side)) await closeWindow(side, { held: window.held, world });
    return { side, wals: await listWindowWals(side, { window, world }) };
  };
  const [sides, followed, tables] = await Promise.all([
    openSides(run, world).then((opened) => Promise.all(opened.map(list))),
    readFollowed(input, world),
    inParallel({ items: input.tables, limit: TABLES_AT_ONCE }, async ({ table, sinceMs }) => ({
      comparison: await startFencedProof({ run, table, level }, world),
      sinceMs: sinceMs - HELD_UP_MS,
      isDisabled: table.disabled,
    })),
  ]);
  return { ctx: world.ctx, sides, tables, followed };
}

async function readFollowed(
  { run, followed }: CompareInsideFenceInput,
  world: StepWorld,
): Promise<FollowedWals | undefined> {
  if (followed === undefined) return undefined;
  const { record } = await openSide(run, world);
  return (await record.readKept(followed))?.value as FollowedWals | undefined;
}

async function requireSameTables({ run, tables, epoch }: FencedWindow, world: StepWorld): Promise<void> {
  const proven = tables.map(({ table, proof }) => ({ table: table.table, proof }));
  const [first] = await findReplaced({ run, tables: proven, epoch }, world);
  if (first !== undefined) throw new Failure('verify.outdated', `${first[1]}.`, { table: first[0] });
}

async function judge(
  { run, level, showKeys }: FencedWindow,
  { look, world }: { look: TouchedLook; world: StepWorld },
): Promise<VerificationVerdict> {
  const { comparison, outcome } = look;
  if ('error' in outcome) throw toError(outcome.error);
  const method = level === 'rows' ? 'counts' : 'agents';
  return judgeTable({ run, scope: 'window', showKeys, comparison, tally: outcome.tally, method }, world.deps);
}

export function toError(error: unknown): Error {
  return error instanceof Error ? error : new Failure('internal', String(error));
}
