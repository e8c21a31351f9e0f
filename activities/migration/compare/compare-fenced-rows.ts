import type { CompareInsideFenceInput } from '../../../workflows/contract/migration/compare.ts';
import type { VerificationVerdict } from '../../../workflows/contract/migration/status.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { closeWals, readWalFolders } from '../../replication/close-wals.ts';
import { compareTouched, type TouchedCompare, type TouchedLook, type WalMemory } from './compare-touched.ts';
import { HELD_UP_MS } from '../../facts/read-clocks.ts';
import { inParallel } from '../../in-parallel.ts';
import { judgeTable } from './judge-table.ts';
import { findReplaced } from './replaced-tables.ts';
import { openSides, type WindowSide } from '../proof-window/window-holders.ts';
import { listWindowWals } from '../proof-window/window-wals.ts';
import { startFencedProof } from './start-proof.ts';

const TABLES_AT_ONCE = 8;

export type FencedTable = CompareInsideFenceInput['tables'][number];
type FencedWindow = CompareInsideFenceInput & { memory: WalMemory };

/**
 * Compares inside the fence every row that the WALs since the last proof touch. The drain has rolled the source's; the
 * target's are rolled here, so that what someone else has written there is synced.
 */
export async function compareFencedRows(input: FencedWindow, world: StepWorld): Promise<VerificationVerdict[]> {
  if (input.tables.length === 0) return [];
  const { run, level, memory } = input;
  const [sides, tables] = await Promise.all([
    listWals(input, world),
    inParallel({ items: input.tables, limit: TABLES_AT_ONCE }, async ({ table, sinceMs }) => ({
      comparison: await startFencedProof({ run, table, level }, world),
      sinceMs: sinceMs - HELD_UP_MS,
      isDisabled: table.disabled,
    })),
  ]);
  const [{ looks }] = await Promise.all([
    compareTouched({ ctx: world.ctx, sides, tables, memory }),
    requireSameTables(input, world),
  ]);
  return inParallel({ items: looks, limit: TABLES_AT_ONCE }, (look) => judge(input, { look, world }));
}

async function listWals({ run, window }: FencedWindow, world: StepWorld): Promise<TouchedCompare['sides']> {
  const list = async (side: WindowSide) => {
    if (side.side === 'target') await closeHeld(side, { window, world });
    return { side, wals: await listWindowWals(side, { window, world }) };
  };
  return Promise.all((await openSides(run, world)).map(list));
}

async function requireSameTables({ run, tables, epoch }: FencedWindow, world: StepWorld): Promise<void> {
  const proven = tables.map(({ table, proof }) => ({ table: table.table, proof }));
  const [first] = await findReplaced({ run, tables: proven, epoch }, world);
  if (first !== undefined) throw new Failure('verify.outdated', `${first[1]}.`, { table: first[0] });
}

async function closeHeld(
  { cluster, holders }: WindowSide,
  { window, world: { ctx } }: Pick<FencedWindow, 'window'> & { world: StepWorld },
): Promise<void> {
  const holder = holders.find(({ number }) => number === window.held)?.id;
  if (holder === undefined) return;
  await closeWals({ cluster, ctx }, { holder, before: await readWalFolders(cluster, holder), isHurried: true });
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

function toError(error: unknown): Error {
  return error instanceof Error ? error : new Failure('internal', String(error));
}
