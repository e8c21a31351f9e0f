import type { WorkflowHandle } from '@temporalio/client';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { FENCE_COMMAND } from '../../model/model-deps.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { holdAt } from '../../workflows/backup/backup-site.ts';
import { ACCEPTED, requestFor } from '../../workflows/model-environment.ts';
import { resetToBeforeApproval } from '../../workflows/migration/reset-run.ts';
import { approve, type Handle, readStatus, until } from '../../workflows/workflow-environment.ts';
import { cancelAt, ended, launched, type Stage, type Stories } from './story.ts';

const TABLES = ['shop:a', 'shop:b'];

async function migrating(stage: Stage, cutover: Parameters<typeof requestFor>[1] = {}): Promise<Handle> {
  await stage.addTables(TABLES);
  return stage.start(requestFor(['shop:*'], cutover));
}

async function atTheGate(stage: Stage, cutover: Parameters<typeof requestFor>[1] = {}): Promise<Handle> {
  const handle = await migrating(stage, cutover);
  await until(handle, ({ canCutOver }) => canCutOver);
  return handle;
}

async function migrated(stage: Stage): Promise<WorkflowHandle> {
  const handle = await migrating(stage);
  await approve(handle);
  return ended(handle);
}

async function withMob(stage: Stage): Promise<WorkflowHandle> {
  stage.source.state.namespaces.add('shop');
  const families = [{ name: 'd', attributes: { IS_MOB: 'true' } }];
  await stage.source.cluster.createTable({ table: 'shop:photos', families, splitKeys: [] });
  return migrated(stage);
}

const isBlockedBy = (wanted: string) => (status: MigrationStatus) =>
  status.blockers.some(({ code }) => code === wanted);

/** A row that nobody has shipped comes while the source is being fenced. */
async function afterFailedAttempt(stage: Stage): Promise<WorkflowHandle> {
  const { faults, target } = stage;
  const handle = await atTheGate(stage, { fence: 'disable' });
  let isSpoilt = false;
  faults.decide = ({ cluster, verb, args }) => {
    const isFence = cluster === 'old' && verb === 'alterTable' && String(args[0]).startsWith('shop:');
    if (isFence && !isSpoilt) {
      isSpoilt = true;
      target.mutate('shop:a', { row: '77', family: 'd', qualifier: '61', type: 'put', value: 'ee', skipWal: true });
    }
    return { kind: 'none' };
  };
  await approve(handle);
  await until(handle, ({ cutovers }) => cutovers.some(({ outcome }) => outcome === 'unfenced'));
  await until(handle, (status) => status.phase === 'awaiting-approval' && isBlockedBy('verification')(status));
  await handle.executeUpdate('retryTable', { args: [{ table: 'shop:a' }] });
  await approve(handle);
  return ended(handle);
}

async function afterPauseAndRejection(stage: Stage): Promise<WorkflowHandle> {
  const handle = await migrating(stage);
  await handle.signal('pause', { by: 'ann' });
  await handle.executeUpdate('resume', { args: [{ by: 'ann' }] });
  await until(handle, ({ canCutOver }) => canCutOver);
  await handle.executeUpdate('rejectCutover', { args: [{ by: 'bob', reason: 'not today' }] });
  await handle.signal('approveCutover', { by: 'ann', digest: 'stale' });
  await handle.signal('resume', { code: 'rejected' });
  await approve(handle);
  return ended(handle);
}

async function afterReset(stage: Stage): Promise<WorkflowHandle> {
  const first = await atTheGate(stage, { switchClients: undefined });
  await approve(first);
  await until(first, isBlockedBy('clients'));
  const handle = await resetToBeforeApproval(stage.env.temporal.client, first);
  await approve(handle);
  await until(handle, isBlockedBy('clients'));
  await handle.executeUpdate('clientsSwitched', { args: [{ by: 'ann' }] });
  return ended(handle);
}

/** Somebody else's table stands in the way of the second. */
async function inTheWay(stage: Stage, cutover: Parameters<typeof requestFor>[1] = {}): Promise<Handle> {
  const { faults, target } = stage;
  faults.decide = ({ verb, args }) => {
    if (verb === 'takeSnapshot' && args[1] === 'shop:b' && !target.state.tables.has('shop:b')) {
      target.state.namespaces.add('shop');
      void target.cluster.createTable({ table: 'shop:b', families: [{ name: 'other' }], splitKeys: [] });
      target.mutate('shop:b', { row: '01', family: 'other', qualifier: '61', type: 'put', value: 'aa', skipWal: true });
    }
    return { kind: 'none' };
  };
  const handle = await migrating(stage, cutover);
  await until(handle, ({ tables }) => tables.some(({ phase }) => phase === 'quarantined'));
  return handle;
}

async function withTablesLeftOut(stage: Stage): Promise<WorkflowHandle> {
  const handle = await inTheWay(stage);
  await handle.executeUpdate('cutOverWithout', { args: [{ by: 'ann', tables: ['shop:b'] }] });
  await approve(handle);
  return ended(handle);
}

/** Both want the same tables, and one of them has claimed them first. */
async function failed(stage: Stage): Promise<WorkflowHandle> {
  await stage.addTables(TABLES);
  const held = holdAt(stage, { cluster: 'old', verb: 'files.create' });
  const both = await Promise.all([stage.start(requestFor(['shop:*'])), stage.start(requestFor(['shop:*']))]);
  await held.seen();
  held.release();
  const first = await Promise.race(both.map((handle) => ended(handle)));
  const other = both.find((handle) => handle !== first);
  await other?.executeUpdate('cancelMigration', { args: [{}] });
  if (other !== undefined) await ended(other);
  return first;
}

async function givenUp(stage: Stage): Promise<WorkflowHandle> {
  const handle = await atTheGate(stage);
  const held = holdAt(stage, { cluster: 'old', verb: 'removePeer' });
  await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
  await held.seen();
  const isHeld = isBlockedBy('held');
  while (!isHeld(await handle.query<MigrationStatus>('status'))) await until(handle, () => true);
  await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann', giveUp: true }] });
  return ended(handle);
}

async function afterExpiry(stage: Stage): Promise<WorkflowHandle> {
  const handle = await atTheGate(stage, { approvalExpires: '1m' });
  const isExpired = isBlockedBy('approval-expired');
  while (!isExpired(await handle.query<MigrationStatus>('status'))) await stage.world.clock.sleep(100);
  await handle.signal('resume', {});
  await until(handle, ({ canCutOver }) => canCutOver);
  await handle.cancel();
  return ended(handle);
}

function copyOf({ env }: Stage, { workflowId }: WorkflowHandle, table: string): Handle {
  return env.temporal.client.workflow.getHandle(`${workflowId}/${table}`);
}

/** Stops one table's copy while its job runs, and then the migration. */
async function copyStopped(stage: Stage, stop: (copy: Handle) => Promise<unknown>): Promise<WorkflowHandle> {
  const held = holdAt(stage, { cluster: 'old', verb: 'jobs.ensure' });
  const handle = await migrating(stage);
  await held.seen();
  const copy = copyOf(stage, handle, 'shop:a');
  await stop(copy);
  held.release();
  await ended(copy);
  await until(handle, ({ tables }) => tables[0]?.phase === 'quarantined');
  await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
  await ended(handle);
  return copy;
}

const PLAN = { source: 'old', target: 'new', tables: ['shop:*'] };

const REPLICATION = { source: 'old', target: 'new', tables: ['shop:*'], acceptWarnings: ACCEPTED };

/** Its first run was long; this is the second one. */
async function inStep(stage: Stage, more: object = {}): Promise<Handle> {
  await stage.addTables(TABLES);
  const handle = await stage.launch('replicateTables', { ...REPLICATION, ...more });
  const first = await firstRunOf(stage, handle);
  await waitUntil('it continues', async () => (await first.describe()).status.name === 'CONTINUED_AS_NEW', 60_000);
  await until(handle, ({ backlog }) => backlog?.probeLagMs !== undefined);
  return handle;
}

export async function firstRunOf({ env }: Stage, handle: Handle): Promise<WorkflowHandle> {
  const { raw } = await handle.describe();
  return env.temporal.client.workflow.getHandle(handle.workflowId, raw.workflowExecutionInfo?.firstRunId ?? '');
}

/** The run either gives up by itself, or removes its peers and is then cancelled. */
async function atDiskLimit(stage: Stage): Promise<WorkflowHandle> {
  const handle = await inStep(stage, { diskLimitPercent: 90 });
  const { state } = stage.source;
  stage.source.mutate(TABLES[0], { row: '10', family: 'd', qualifier: '61', type: 'put', value: '00' });
  state.traits.capacityBytes = 1_000;
  state.fileSystem.usedBytes = 950;
  const { phase } = await until(handle, (status) => status.phase === 'failed' || isBlockedBy('held')(status));
  if (phase !== 'failed') await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
  return ended(handle);
}

/** The target has an earlier copy of the table that comes later. */
async function withLaterTable(stage: Stage): Promise<WorkflowHandle> {
  const handle = await inStep(stage, { acceptWarnings: [...ACCEPTED, 'target.earlier-copy'] });
  const later = { table: 'shop:c', families: [{ name: 'd' }], splitKeys: [] };
  await stage.target.cluster.createTable({ ...later, attributes: { thb_stale: 'run0' } });
  await stage.source.cluster.createTable(later);
  await until(handle, isBlockedBy('not-replicated'));
  await handle.executeUpdate('retryTable', { args: [{ table: 'shop:c' }] });
  await until(handle, ({ tables }) => tables[2]?.phase === 'verified');
  await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
  return ended(handle);
}

export const MIGRATION_STORIES: Stories = {
  migrateTables: {
    completed: migrated,
    continued: async (stage) => firstRunOf(stage, await migrated(stage)),
    'completed-in-continued-run': migrated,
    'completed-after-failed-attempt': afterFailedAttempt,
    'completed-after-pause-and-rejection': afterPauseAndRejection,
    'completed-after-reset': afterReset,
    'completed-with-tables-left-out': withTablesLeftOut,
    'completed-with-a-bulk-load': async (stage) => {
      const handle = await atTheGate(stage);
      stage.source.bulkLoad('shop:a', [{ row: '15', family: 'd', qualifier: '61', value: 'aa' }]);
      await until(handle, ({ notices }) => notices.some(({ message }) => / loaded on \S+ too/.test(message)));
      await approve(handle);
      return ended(handle);
    },
    'completed-with-a-reader-and-a-late-load': async (stage) => {
      const handle = await atTheGate(stage, { fence: 'command', fenceCommand: FENCE_COMMAND });
      let reads = 0;
      const [region] = stage.source.state.tables.get('shop:a')!.regions;
      Object.defineProperty(region!, 'reads', { get: () => (reads += 1) });
      await approve(handle);
      await waitUntil('a reader is named', async () => isBlockedBy('readers')(await readStatus(handle)), 240_000);
      stage.source.bulkLoad('shop:a', [{ row: '15', family: 'd', qualifier: '61', value: 'aa' }]);
      await handle.executeUpdate('clientsSwitched', { args: [{ by: 'ann' }] });
      return ended(handle);
    },
    'completed-with-an-application-fence': async (stage) => {
      const handle = await migrating(stage, { fence: 'command', fenceCommand: FENCE_COMMAND, readOnlyAfterMark: true });
      await approve(handle);
      return ended(handle);
    },
    'completed-with-another-name': async (stage) => {
      await stage.addTables(TABLES);
      await stage.source.cluster.disableTable('shop:b');
      const handle = await stage.start({ ...requestFor([]), tables: [{ table: 'shop:a', as: 'store:a' }, 'shop:b'] });
      await approve(handle);
      return ended(handle);
    },
    failed,
    'failed-cancelled-by-message': async (stage) => {
      const handle = await atTheGate(stage);
      await handle.signal('cancelMigration', { dropTargetTables: true });
      return ended(handle);
    },
    'failed-given-up': givenUp,
    'failed-refused': launched('migrateTables', { source: 'old' }),
    cancelled: async (stage) => {
      await stage.addTables(TABLES);
      return cancelAt(stage, { cluster: 'old', verb: 'jobs.ensure' }, () => stage.start(requestFor(['shop:*'])));
    },
    'cancelled-after-expiry': afterExpiry,
    terminated: async (stage) => {
      const handle = await atTheGate(stage);
      await handle.terminate('by a story');
      return ended(handle);
    },
  },
  bootstrapTable: {
    completed: async (stage) => copyOf(stage, await migrated(stage), 'shop:a'),
    'completed-with-mob': async (stage) => copyOf(stage, await withMob(stage), 'shop:photos'),
    failed: async (stage) => {
      const handle = await inTheWay(stage);
      await handle.executeUpdate('cancelMigration', { args: [{}] });
      return copyOf(stage, await ended(handle), 'shop:b');
    },
    cancelled: (stage) => copyStopped(stage, (copy) => copy.cancel()),
    terminated: (stage) => copyStopped(stage, (copy) => copy.terminate('by a story')),
  },
  planMigration: {
    completed: launched('planMigration', requestFor(['shop:*']), ({ addTables }) => addTables(TABLES)),
    failed: launched('planMigration', { ...PLAN, tables: ['none:*'] }, ({ addTables }) => addTables(TABLES)),
    cancelled: async (stage) => {
      await stage.addTables(TABLES);
      return cancelAt(stage, {}, () => stage.launch('planMigration', PLAN));
    },
  },
  replicateTables: {
    continued: async (stage) => {
      const handle = await inStep(stage);
      await handle.executeUpdate('cancelMigration', { args: [{}] });
      await ended(handle);
      return firstRunOf(stage, handle);
    },
    failed: launched('replicateTables', { source: 'old' }),
    'failed-cancelled-with-a-later-table': withLaterTable,
    'failed-at-the-disk-limit': atDiskLimit,
    'failed-cancelled-by-message': async (stage) => {
      const handle = await inStep(stage);
      await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
      return ended(handle);
    },
    cancelled: async (stage) => {
      await stage.addTables(TABLES);
      const moment = { cluster: 'old', verb: 'jobs.ensure' };
      return cancelAt(stage, moment, () => stage.launch('replicateTables', REPLICATION));
    },
    terminated: async (stage) => {
      const handle = await inStep(stage);
      await handle.terminate('by a story');
      return ended(handle);
    },
  },
  planReplication: {
    completed: launched('planReplication', REPLICATION, ({ addTables }) => addTables(TABLES)),
    failed: launched('planReplication', { ...PLAN, tables: ['none:*'] }, ({ addTables }) => addTables(TABLES)),
    cancelled: async (stage) => {
      await stage.addTables(TABLES);
      return cancelAt(stage, {}, () => stage.launch('planReplication', PLAN));
    },
  },
  liftFence: {
    completed: async (stage) => {
      await migrated(stage);
      return ended(await stage.launch('liftFence', { cluster: 'old', table: 'shop:a' }));
    },
    failed: launched('liftFence', { cluster: 'old', table: 'shop:none' }),
    cancelled: async (stage) => {
      await migrated(stage);
      return cancelAt(stage, {}, () => stage.launch('liftFence', { cluster: 'old', table: 'shop:a' }));
    },
  },
};

export { atTheGate, copyOf, inStep, inTheWay, isBlockedBy, TABLES };
