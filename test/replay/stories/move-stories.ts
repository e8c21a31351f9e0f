import { SWITCH_COMMAND } from '../../model/model-deps.ts';
import { ACCEPTED, requestFor } from '../../workflows/model-environment.ts';
import { approve, type Handle, until } from '../../workflows/workflow-environment.ts';
import { firstRunOf } from './migration-stories.ts';
import { ended, type Stage, type Stories, type Story } from './story.ts';

type Send = (handle: Handle, message: string, body?: object) => Promise<unknown>;

const bySignal: Send = (handle, message, body) => handle.signal(message, { by: 'ann', ...body });
const byUpdate: Send = (handle, message, body) => handle.executeUpdate(message, { args: [{ by: 'ann', ...body }] });
const CUTOVER = { switchClients: SWITCH_COMMAND, maxWritePause: '60s' };

const untilOffered = (handle: Handle, from: string) =>
  until(handle, ({ phase, source, requested }) => phase === 'way-back' && source === from && !requested);

async function cutOverWithWindow(stage: Stage): Promise<Handle> {
  await stage.addTables(['shop:a']);
  const handle = await stage.start(requestFor(['shop:a'], { rollbackWindow: '1h' }));
  await approve(handle);
  await untilOffered(handle, 'new');
  return handle;
}

async function complete(handle: Handle, send: Send) {
  await send(handle, 'completeMigration');
  return ended(handle);
}

/** The first rollback is cancelled at its gate. The history is that of the run which rolls back. */
const rolledBack: Story = async (stage) => {
  const handle = await cutOverWithWindow(stage);
  const { runId } = await handle.describe();
  await bySignal(handle, 'rollBack');
  await until(handle, ({ canCutOver }) => canCutOver);
  await byUpdate(handle, 'cancelMigration');
  await untilOffered(handle, 'new');
  await byUpdate(handle, 'rollBack');
  await approve(handle);
  await untilOffered(handle, 'old');
  await complete(handle, byUpdate);
  return stage.env.temporal.client.workflow.getHandle(handle.workflowId, runId);
};

async function replicating(stage: Stage): Promise<Handle> {
  await stage.addTables(['shop:a']);
  const request = { source: 'old', target: 'new', tables: ['shop:a'], acceptWarnings: ACCEPTED };
  const handle = await stage.launch('replicateTables', request);
  await until(handle, ({ phase }) => phase === 'replicating');
  return handle;
}

/** The first settings are refused. */
const cutOverAsPlanned: Story = async (stage) => {
  const handle = await replicating(stage);
  await bySignal(handle, 'startCutover', { cutover: { switchClients: 'unknown' } });
  await until(handle, ({ notices }) => notices.some(({ message }) => message.includes('was refused')));
  await byUpdate(handle, 'startCutover', { cutover: CUTOVER });
  await approve(handle);
  return ended(handle);
};

async function failedOver(stage: Stage, send: Send): Promise<Handle> {
  const handle = await replicating(stage);
  await send(handle, 'failOver', { switchClients: SWITCH_COMMAND });
  const { failover } = await until(handle, (status) => status.failover !== undefined);
  await send(handle, 'failOver', { digest: failover!.digest });
  await until(handle, ({ phase, leaks }) => phase === 'failed-over' && leaks !== undefined);
  return handle;
}

const failedBack =
  (send: Send): Story =>
  async (stage) => {
    const handle = await failedOver(stage, send);
    await send(handle, 'failBack', { cutover: CUTOVER });
    await approve(handle);
    await ended(handle);
    return firstRunOf(stage, handle);
  };

export const MOVE_STORIES: Stories = {
  migrateTables: {
    'continued-moved-with-a-window': async (stage) => {
      const handle = await cutOverWithWindow(stage);
      await complete(handle, byUpdate);
      return firstRunOf(stage, handle);
    },
    'continued-moved-back': rolledBack,
    'completed-moved-and-stayed': async (stage) => complete(await cutOverWithWindow(stage), byUpdate),
  },
  replicateTables: {
    'completed-moved-as-planned': cutOverAsPlanned,
    'completed-moved-by-a-failover': async (stage) => complete(await failedOver(stage, bySignal), bySignal),
    'continued-moved-and-failed-back': failedBack(byUpdate),
    'continued-moved-and-failed-back-by-signals': failedBack(bySignal),
  },
};
