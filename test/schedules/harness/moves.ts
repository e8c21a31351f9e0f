/** What an operator and the world do to a steered run that moves its clients more than once. */

import { KEPT_SNAPSHOT } from '../../support/kept.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { readCells } from '../../model/row-verbs.ts';
import { SWITCH_COMMAND } from '../../model/model-deps.ts';
import { toStart } from './scenario.ts';
import { isBlockedBy, put, startSteeredRun, type SteeredRun } from './steered-run.ts';

export const CUTOVER = { switchClients: SWITCH_COMMAND, maxWritePause: '2m' };

export async function replicate(steering: Parameters<typeof startSteeredRun>[0] = {}) {
  const run = await startSteeredRun({ ...steering, isStanding: true });
  await run.until(({ phase }) => phase === 'replicating');
  await run.clock.runFor(420_000);
  return run;
}

/** One write is acknowledged that can never arrive. */
export function loseSource(run: SteeredRun) {
  run.old.state.isCutOff = true;
  run.old.mutate('shop:orders', put('77'));
  run.setReachable('old', false);
}

export async function ask(run: SteeredRun) {
  await run.send('failOver', { switchClients: SWITCH_COMMAND });
  return (await run.until(({ failover }) => failover)).failover!;
}

export async function failOver(run: SteeredRun) {
  await run.send('failOver', { digest: (await ask(run)).digest });
  await run.until(isBlockedBy('old-source'), 30_000);
}

export async function bringSourceBack(run: SteeredRun) {
  run.setReachable('old', true);
  const status = await run.until(({ phase, leaks }) => phase === 'failed-over' && leaks);
  run.old.state.isCutOff = false;
  return status;
}

export const hasRow = ({ state }: SteeredRun['old'], row: string, table = 'shop:orders') =>
  readCells(state, state.tables.get(table)!, row).length > 0;

/** The rows that tests write by hand, which no writer of a scenario touches. */
export function readRows({ state }: SteeredRun['old'], table: string): string[] {
  const found = state.tables.get(table);
  return found?.rows.keys('77', '78').filter((row) => readCells(state, found, row).length > 0) ?? [];
}

export const isOfferedFrom = (cluster: string) => (status: MigrationStatus) =>
  status.phase === 'way-back' && status.source === cluster && status.requested === undefined;

export async function cutOver(...steering: Parameters<typeof startSteeredRun>) {
  const run = await startSteeredRun(...steering);
  await run.approve();
  await run.until(isOfferedFrom('new'));
  await run.clock.runFor(30_000);
  return run;
}

export async function rollBack(run: SteeredRun) {
  await run.send('rollBack');
  await run.approve();
  await run.until(isOfferedFrom('old'));
}

export async function truncate({ cluster, state }: SteeredRun['new'], table: string) {
  const families = [...state.tables.get(table)!.families.values()];
  const { attributes, readOnly, enabled } = state.tables.get(table)!;
  if (enabled) await cluster.disableTable(table);
  await cluster.deleteTable(table);
  await cluster.createTable({ table, families, splitKeys: [], attributes });
  Object.assign(state.tables.get(table)!, { readOnly });
}

/** The cells of a row in each snapshot that the run has named, as a clone of it shows them. */
export async function readFromFailsafes(run: SteeredRun, { residues }: MigrationStatus, row: string) {
  const values: string[] = [];
  for (const { cluster: name, command } of residues) {
    const [, snapshot] = KEPT_SNAPSHOT.exec(command) ?? [];
    if (snapshot === undefined) continue;
    const { cluster, state } = run.world.member(name);
    await run.settle(cluster.cloneSnapshot(snapshot, 'looked_at'));
    values.push(...readCells(state, state.tables.get('looked_at')!, row).map(({ value }) => value));
    await run.settle(cluster.disableTable('looked_at'));
    await run.settle(cluster.deleteTable('looked_at'));
  }
  return values;
}

export const findBlocker = ({ blockers }: MigrationStatus, code: string) => blockers.find((one) => one.code === code);
export const isMismatch = ({ phase, tables }: MigrationStatus) =>
  ['awaiting-approval', 'replicating'].includes(phase) && tables.some((row) => row.phase === 'mismatch');

/** Starts another workflow under the same ID, once the first one has ended. */
export function startAgain(run: SteeredRun, { acceptWarnings = [] as string[], ...more }) {
  const { type, input } = toStart(run.scenario);
  const accepted = [...input.acceptWarnings, ...acceptWarnings];
  run.simulator.start(type, { workflowId: 'migrate', input: { ...input, acceptWarnings: accepted, ...more } });
}

/** Approves a cutover with a rollback window, lets the clients write to the target, moves them back, and stops them. */
export async function cutOverAndRollBack(run: SteeredRun) {
  await run.approve();
  await run.until(isOfferedFrom('new'));
  await run.clock.runFor(30_000);
  await rollBack(run);
  run.clients.stop();
  await run.clock.runFor(10_000);
}
