import { waitUntil } from '../../support/wait-until.ts';
import { holdAt } from '../../workflows/backup/backup-site.ts';
import { cancelAt, cut, ended, launched, type Stage, type Stories } from './story.ts';

const SET = { cluster: 'old', set: 'release' };
const TAKE = { ...SET, tables: ['shop:*'], keep: { last: 1 } };
const RESTORE = { ...SET, overwrite: true };

const withTables = ({ addTables }: Stage): Promise<void> => addTables(['shop:a', 'shop:b']);

async function taken(stage: Stage): Promise<void> {
  await withTables(stage);
  await stage.run('snapshotTables', TAKE);
}

/** Ships what is written to any table of that namespace. */
async function replicated(stage: Stage) {
  const { cluster } = stage.source;
  await withTables(stage);
  await cluster.alterTable('shop:a', { scopes: { d: 1 } });
  await stage.run('snapshotTables', TAKE);
  const { clusterKey } = stage.target.state;
  await cluster.addPeer({ id: 'dr', clusterKey, tables: [{ table: 'lab:a', families: [] }] });
  const request = { ...SET, tables: ['shop:a'], as: { namespace: 'lab' }, acceptWarnings: ['restore.replicated'] };
  return ended(await stage.launch('restoreSnapshot', request));
}

const AT_SNAPSHOT = { cluster: 'old', verb: 'takeSnapshot' };
const MANY_TABLES = Array.from({ length: 201 }, (_, index) => `shop:t${index}`);

async function cancelMany(stage: Stage) {
  await stage.addTables(MANY_TABLES);
  return cancelAt(stage, AT_SNAPSHOT, () => stage.launch('snapshotTables', TAKE));
}

const getFirstBatch = ({ env }: Stage, { workflowId }: { workflowId: string }) =>
  env.temporal.client.workflow.getHandle(`${workflowId}~snapshot-1`);

async function batchAfterPause(stage: Stage) {
  await stage.addTables(MANY_TABLES);
  const held = holdAt(stage, AT_SNAPSHOT);
  const handle = await stage.launch('snapshotTables', TAKE);
  await held.seen();
  const batch = getFirstBatch(stage, handle);
  await handle.executeUpdate('pause', { args: [{ by: 'ann' }] });
  const hasSignal = async () => {
    const { events } = await batch.fetchHistory();
    return events.some((event) => event.workflowExecutionSignaledEventAttributes != null);
  };
  await waitUntil('the child has heard of the pause', hasSignal, 30_000);
  await handle.executeUpdate('resume', { args: [{ by: 'ann' }] });
  held.release();
  await ended(handle);
  return batch;
}

export const SNAPSHOT_STORIES: Stories = {
  snapshotTables: {
    completed: launched('snapshotTables', TAKE, taken),
    failed: launched('snapshotTables', { ...TAKE, tables: ['shop:none'] }, withTables),
    ...cut({ type: 'snapshotTables', input: TAKE, at: AT_SNAPSHOT, prepare: withTables }),
    'completed-many-tables': launched('snapshotTables', TAKE, ({ addTables }) => addTables(MANY_TABLES)),
  },
  workOnTables: {
    completed: batchAfterPause,
    failed: launched('workOnTables', {}),
    cancelled: async (stage) => getFirstBatch(stage, await cancelMany(stage)),
  },
  restoreSnapshot: {
    completed: launched('restoreSnapshot', RESTORE, taken),
    'completed-by-scratch': replicated,
    failed: launched('restoreSnapshot', SET, taken),
    ...cut({
      type: 'restoreSnapshot',
      input: RESTORE,
      at: { cluster: 'old', verb: 'restoreSnapshot' },
      prepare: taken,
    }),
  },
};
