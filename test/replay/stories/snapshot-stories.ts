import { cut, ended, launched, type Stage, type Stories } from './story.ts';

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

export const SNAPSHOT_STORIES: Stories = {
  snapshotTables: {
    completed: launched('snapshotTables', TAKE, taken),
    failed: launched('snapshotTables', { ...TAKE, tables: ['shop:none'] }, withTables),
    ...cut({ type: 'snapshotTables', input: TAKE, at: { cluster: 'old', verb: 'takeSnapshot' }, prepare: withTables }),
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
