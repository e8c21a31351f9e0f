import { FENCE_COMMAND } from '../../model/model-deps.ts';
import { requestFor } from '../../workflows/model-environment.ts';
import { approve, type Handle, until } from '../../workflows/workflow-environment.ts';
import { ended, type Stage, type Stories, type Story } from './story.ts';

const TABLES = ['shop:a', 'shop:b', 'shop:c'];

async function atGate(stage: Stage): Promise<Handle> {
  await stage.addTables(TABLES);
  const handle = await stage.start(requestFor(TABLES));
  await until(handle, ({ canCutOver }) => canCutOver);
  return handle;
}

/** The first settings are refused. */
const changed: Story = async (stage) => {
  const handle = await atGate(stage);
  await handle.signal('changeCutover', { by: 'ann', switchClients: 'unknown' });
  await until(handle, ({ notices, canCutOver }) => canCutOver && notices.length > 0);
  await handle.signal('cutOverWithout', { by: 'ann', tables: ['shop:b'] });
  await handle.executeUpdate('cutOverWithout', { args: [{ by: 'ann', tables: ['shop:c'] }] });
  const change = { by: 'ann', maxWritePause: '2m', fence: 'command', fenceCommand: FENCE_COMMAND };
  await handle.executeUpdate('changeCutover', { args: [change] });
  await until(handle, ({ changedCutover }) => changedCutover !== undefined);
  await approve(handle);
  return ended(handle);
};

/** Releases up to 0.3.0 ignore the first signal and refuse the second, and a replay of their runs must do the same. */
const signalled: Story = async (stage) => {
  const handle = await atGate(stage);
  await handle.signal('changeCutover', { by: 'ann', maxWritePause: '2m' });
  await handle.signal('cutOverWithout', { by: 'ann', tables: ['shop:b'] });
  await until(handle, ({ notices, canCutOver }) => canCutOver && notices.length > 0);
  await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
  return ended(handle);
};

export const CHANGE_STORIES: Stories = {
  migrateTables: { 'completed-changed': changed, 'failed-changed-by-signals': signalled },
};
