import { FENCE_COMMAND } from '../../model/model-deps.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { requestFor } from '../../workflows/model-environment.ts';
import { approve, type Handle, readStatus, until } from '../../workflows/workflow-environment.ts';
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

const signalled: Story = async (stage) => {
  const handle = await atGate(stage);
  await handle.signal('changeCutover', { by: 'ann', maxWritePause: '2m' });
  await handle.signal('cutOverWithout', { by: 'ann', tables: ['shop:b'] });
  await until(handle, ({ notices, canCutOver }) => canCutOver && notices.length > 0);
  await handle.executeUpdate('cancelMigration', { args: [{ by: 'ann' }] });
  return ended(handle);
};

/** The window comes first, and the cutover is automatic. The way back is closed before the clients are switched. */
const lateWindow: Story = async (stage) => {
  await stage.addTables(['shop:a']);
  const handle = await stage.start(requestFor(['shop:a'], { approval: 'automatic', switchClients: undefined }));
  await handle.signal('changeCutover', { by: 'ann', rollbackWindow: '1h' });
  const isOpen = async () => (await readStatus(handle)).blockers.some(({ code }) => code === 'clients');
  await waitUntil('the target is open', isOpen, 240_000);
  await handle.executeUpdate('completeMigration', { args: [{ by: 'ann' }] });
  await handle.executeUpdate('clientsSwitched', { args: [{ by: 'ann' }] });
  return ended(handle);
};

/** At the open gate, the source gets a permission that the run carries, and one that an operator has to answer for. */
const outdatedPlan: Story = async (stage) => {
  const { source, target } = stage;
  for (const { state } of [source, target]) state.hasGrants = true;
  await stage.addTables(['shop:a']);
  const handle = await stage.start({ ...requestFor(['shop:a']), carry: ['acls'] });
  await until(handle, ({ canCutOver }) => canCutOver);
  source.state.grants.push(
    { subject: 'table shop:a', user: 'app', actions: 'RW' },
    { subject: 'global', user: 'reports', actions: 'R' },
  );
  await approve(handle);
  await until(handle, ({ notices }) => notices.some(({ message }) => message.includes('is no longer valid')));
  await handle.executeUpdate('resume', { args: [{ by: 'ann', code: 'plan-outdated' }] });
  await approve(handle);
  return ended(handle);
};

export const CHANGE_STORIES: Stories = {
  migrateTables: {
    'completed-changed': changed,
    'failed-changed-by-signals': signalled,
    'completed-late-window': lateWindow,
    'completed-outdated-plan': outdatedPlan,
  },
};
