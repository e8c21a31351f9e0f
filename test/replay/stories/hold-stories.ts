import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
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

/** The watch finds `hbase:meta` without the coprocessor, and the run repairs it. */
const repaired: Story = async (stage) => {
  const handle = await startHeld(stage, {
    redirect: true,
    switchClients: undefined,
    approval: 'automatic',
  });
  const waitFor = (what: string, is: (status: MigrationStatus) => boolean) =>
    waitUntil(what, async () => is(await readStatus(handle)), 240_000);
  await waitFor('it redirects', ({ phase }) => phase === 'redirecting');
  stage.world.member('old').state.metaLacksHolds = true;
  await waitFor('it has found the trouble', ({ redirect }) => redirect?.troubles !== undefined);
  await waitFor('it has repaired it', ({ redirect }) => redirect?.troubles === undefined);
  await handle.executeUpdate('clientsSwitched', { args: [{ by: 'ann' }] });
  return ended(handle);
};

const held: Story = async (stage) => ended(await startHeld(stage, { approval: 'automatic' }));

export const HOLD_STORIES: Stories = {
  migrateTables: {
    'completed-hold': held,
    'completed-hold-redirected': redirected,
    'completed-hold-repaired': repaired,
  },
};
