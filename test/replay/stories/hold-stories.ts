import { waitUntil } from '../../support/wait-until.ts';
import { requestFor } from '../../workflows/model-environment.ts';
import { approve, type Handle, readStatus, until } from '../../workflows/workflow-environment.ts';
import { ended, type Stage, type Stories, type Story } from './story.ts';

const TABLES = ['shop:a'];
const acceptWarnings = ['hold.clients', 'redirect.clients'];

async function startHeld(stage: Stage, cutover: object): Promise<Handle> {
  await stage.addTables(TABLES);
  const request = requestFor(TABLES, { fence: 'hold', ...cutover });
  return stage.start({ ...request, acceptWarnings: [...(request.acceptWarnings ?? []), ...acceptWarnings] });
}

const redirected: Story = async (stage) => {
  const handle = await startHeld(stage, { redirect: true, switchClients: undefined });
  await until(handle, ({ canCutOver }) => canCutOver);
  await handle.signal('approveCutover', {
    by: 'ann',
    digest: (await readStatus(handle)).evidenceDigest,
    rehearse: true,
  });
  await until(handle, ({ cutovers, canCutOver }) => canCutOver && cutovers.length === 1);
  await approve(handle);
  await waitUntil('it redirects', async () => (await readStatus(handle)).phase === 'redirecting', 240_000);
  await handle.executeUpdate('clientsSwitched', { args: [{ by: 'ann' }] });
  return ended(handle);
};

const held: Story = async (stage) => ended(await startHeld(stage, { approval: 'automatic' }));

export const HOLD_STORIES: Stories = {
  migrateTables: { 'completed-hold': held, 'completed-hold-redirected': redirected },
};
