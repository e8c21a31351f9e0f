/** Rounds of a rollback and of a failover. */
import type { WorkflowHandle } from '@temporalio/client';
import { ApplicationFailure } from '@temporalio/common';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { waitUntil } from '../../support/wait-until.ts';
import type { TableState } from '../judge.ts';
import { RUN_LIMIT_MS, waitForEnd } from '../operator.ts';
import type { ClusterName, Round } from '../round.ts';
import type { Subject } from '../subject.ts';
import { attend, BY, cancel, FENCED, isCalm, liveOn, send, start, toTruthOfCopy } from './attend.ts';

const SWITCH = { switchClients: 'switch-writers' };
const PURGE_HOLD = 'hbase.hstore.time.to.purge.deletes';
/** A table keeps the scopes and the file tracker of its own cluster. */
const OF_ITS_CLUSTER = /:REPLICATION_SCOPE$|^hbase\.store\.file-tracker\.impl$/;

/** Before HBase 2.6, a table in use keeps the run's hold of delete markers. In the end, neither table may have it. */
function withoutPurgeHold(state: TableState): TableState {
  const { [PURGE_HOLD]: _hold, ...settings } = state.settings;
  return { ...state, settings };
}

function toEndTruth(subject: Subject) {
  return { ...toTruthOfCopy(subject, OF_ITS_CLUSTER), states: [withoutPurgeHold(subject.last)] };
}

/** `during` happens at home from the start on, and `after` on the other cluster, when the clients are there. */
export async function rollBack(round: Round): Promise<void> {
  const handle = await start(
    round,
    { plan: 'planMigration', run: 'migrateTables' },
    {
      cutover: { rollbackWindow: '2h', ...SWITCH },
      ...(round.isVariant && { verify: { fullInsideFenceCells: 0 } }),
    },
  );
  if (handle === undefined) return;
  const isOffered = ({ phase, source }: MigrationStatus) => phase === 'way-back' && source === round.away;
  await round.live('during');
  await attend(round, handle, { until: isOffered, approves: true });
  if (round.open.length === 0) return cancel(handle);

  for (const subject of round.open) if (!subject.last.isEnabled) subject.end('refused', 'disabled at the cutover');
  await round.turnAround();
  await liveOn(round);
  round.note(round.open, 'rollBack');
  await attend(round, handle, {
    until: ({ phase }) => phase !== 'way-back',
    sends: () => ['rollBack', { by: BY }],
  });
  await attend(round, handle, { until: isOffered, approves: true });
  if (round.open.length === 0) await takeRollbackBack(handle);
  await resetPurgeHolds(round, await complete(handle));
  await round.judge({ cluster: round.away, truthOf: toEndTruth });
  await round.judgeHarm(round.open, FENCED, withoutPurgeHold);
}

/** `after` happens when the copies are up to date. A copy counts as soon as the time that the failover names is later. */
export async function failOver(round: Round): Promise<void> {
  const handle = await start(round, { plan: 'planReplication', run: 'replicateTables' }, { compareEvery: '10m' });
  if (handle === undefined) return;
  await round.live('during');
  await attend(round, handle, { until: isCalm });
  await liveOn(round);
  const lastEventMs = Date.now();
  const isProven = ({ failover }: MigrationStatus, { table }: Subject) =>
    Date.parse(failover?.tables.find((one) => one.table === table)?.provenUntil ?? '') > lastEventMs;
  await attend(round, handle, {
    until: (status) => round.open.every((subject) => isProven(status, subject)),
    sends: () => ['failOver', { by: BY, ...SWITCH }],
    limitMs: 3 * RUN_LIMIT_MS,
  });
  if (round.open.length === 0) return cancel(handle);

  round.note(round.open, 'failOver');
  await attend(round, handle, {
    until: ({ failover }) => failover?.confirmed !== undefined,
    sends: ({ failover }) => ['failOver', { by: BY, digest: failover?.digest }],
  });
  await attend(round, handle, { until: ({ phase, leaks }) => phase === 'failed-over' && leaks !== undefined });
  await resetPurgeHolds(round, await complete(handle));
  await round.judge({ cluster: round.away, truthOf: toEndTruth });
  await round.judgeHarm(round.open, FENCED);
}

/** The operator runs what the report has left for a quiet time. A table that was created again has nothing to take back. */
async function resetPurgeHolds({ open, stage }: Round, { residues }: MigrationStatus): Promise<void> {
  for (const { cluster, what, command } of residues) {
    const subject = open.find(({ table }) => what.startsWith(`purge-hold ${table}: `));
    const shell = stage.shells[cluster as ClusterName];
    if (subject && (await shell.run(`setting '${subject.table}', '${PURGE_HOLD}'`)) !== '') await shell.run(command);
  }
}

async function takeRollbackBack(handle: WorkflowHandle): Promise<void> {
  if ((await handle.query<MigrationStatus>('status')).phase === 'way-back') return;
  await send(handle, 'cancelMigration', { by: BY });
  await waitUntil(
    'the rollback is taken back',
    async () => (await handle.query<MigrationStatus>('status')).phase === 'way-back',
    RUN_LIMIT_MS,
  );
}

export async function complete(handle: WorkflowHandle): Promise<MigrationStatus> {
  const refusal = await send(handle, 'completeMigration', { by: BY });
  const end = await waitForEnd<MigrationStatus>(handle);
  if (end instanceof ApplicationFailure || end.leaks?.length !== 0)
    throw new Error(`The run has not ended cleanly: ${refusal ?? JSON.stringify(end)}`);
  return end;
}
