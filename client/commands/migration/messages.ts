import { Failure } from '../../../workflows/contract/failure.ts';
import { confirm, isAsked } from '../../terminal/confirm.ts';
import type { MigrationClient } from '../../migration/migration-client.ts';
import { findFamily, toFollowCommand } from '../../runs/run-family.ts';
import { flag, neededText, text, splitList } from '../../terminal/flags.ts';
import { defineMessage, NOT_CANCELLED, type Sending } from './define-message.ts';

export const rejectCommand = defineMessage<{ reason?: string }>({
  brief: 'Reject the cutover; `resume --what rejected` opens the gate again',
  examples: ['temporal-hbase reject migrate-dc-exit-1 --reason "not before the release"'],
  flags: {
    reason: text('Why (default: none)', 'text'),
  },
  send: (client, { workflowId, by, flags }) => client.rejectCutover(workflowId, { by, reason: flags.reason }),
});

export const pauseCommand = defineMessage({
  brief: 'Pause: no new step starts, running steps finish',
  examples: ['temporal-hbase pause migrate-dc-exit-1', 'temporal-hbase pause backup-3f2a9c01'],
  isForOperations: true,
  flags: {},
  send: (client, { workflowId, by }) => client.pause(workflowId, by),
});

export const resumeCommand = defineMessage<{ what?: string }>({
  brief: 'Continue after a pause, a full disk or a fixed failure; after a rejection with `--what rejected`',
  examples: ['temporal-hbase resume migrate-dc-exit-1', 'temporal-hbase resume migrate-dc-exit-1 --what rejected'],
  isForOperations: true,
  flags: {
    what: text(
      'Code of the one blocker to lift (default: all but `rejected`, `quiet-hours`, `no-twin`, `plan-outdated` and `target-writes`)',
      'code',
    ),
  },
  send: (client, { workflowId, by, flags: { what } }) => client.resume(workflowId, { by, code: what }),
});

export const retryCommand = defineMessage<{ repair?: boolean }>({
  brief: 'Copy a table again that is quarantined or different, repair its rows, or add a new table',
  examples: [
    'temporal-hbase retry migrate-dc-exit-1 shop:items',
    'temporal-hbase retry migrate-dc-exit-1 shop:items --repair',
  ],
  flags: {
    repair: flag('Repair the rows that differ, after a snapshot; the table is copied only if they are too many'),
  },
  arguments: [{ placeholder: 'table', brief: 'The table as `status` names it' }],
  send: (client, { workflowId, rest: [table = ''], flags: { repair } }) =>
    client.retryTable(workflowId, table, { repair }),
});

interface CancelFlags {
  dropTargetTables?: boolean;
  giveUp?: boolean;
  dryRun?: boolean;
  yes?: boolean;
}

/**
 * Asks for confirmation, since dropping the tables can discard days of copying. The table names are read from the run's
 * status, because the cluster may be down.
 */
async function isDropAgreed(client: MigrationClient, { workflowId, flags, call }: Sending<CancelFlags>) {
  const { context, output } = call;
  if (!isAsked(context, { isAgreed: flags.yes === true })) return true;
  const { target, tables } = await client.readStatus(workflowId);
  output.note(`drops on ${target}, where this run created them: ${tables.map(({ table }) => table).join(', ')}`);
  return confirm(context, { question: `Undo ${workflowId} and drop its target tables?`, isAgreed: false });
}

async function listUndo(client: MigrationClient, workflowId: string): Promise<string[]> {
  const { runId } = await client.readStatus(workflowId);
  const [run] = runId === undefined ? [] : await client.findLeaks(runId);
  if (run === undefined) return ['there is nothing to undo: the clusters have no record of this run'];
  const notes = run.notes.toReversed().map(({ side, kind, subject }) => `  ${side} ${kind} ${subject}`);
  return ['would undo, newest first:', ...notes];
}

export const cancelCommand = defineMessage<CancelFlags>({
  brief: 'Stop a run and undo its changes, but keep copies and failsafe snapshots; refused after the mark',
  examples: [
    'temporal-hbase cancel migrate-dc-exit-1 --dry-run',
    'temporal-hbase cancel migrate-dc-exit-1 --drop-target-tables',
    'temporal-hbase cancel migrate-dc-exit-1 --give-up',
    'temporal-hbase cancel backup-3f2a9c01',
  ],
  flags: {
    dropTargetTables: flag('Also drop the target tables this run created'),
    giveUp: flag('Give up an undo that cannot continue; `clean` can remove the rest later'),
    dryRun: flag('Only list what would be undone'),
    yes: flag('Do not ask before target tables are dropped'),
  },
  exits: { 1: 'not cancelled: the answer was no' },
  isForEveryRun: true,
  async send(client, sending) {
    const { workflowId, by, flags, call } = sending;
    if (flags.dryRun === true) return listUndo(client, workflowId);
    const { family = 'migration' } = await findFamily(call.connected.client, workflowId);
    if (family !== 'migration') {
      if (flags.dropTargetTables === true || flags.giveUp === true)
        throw new Failure('request.invalid', '--drop-target-tables and --give-up are only for migrations');
      await call.connected.client.workflow.getHandle(workflowId).cancel();
      return `cancelling: what it made is undone. Follow it with: ${toFollowCommand(workflowId)}`;
    }
    const dropTargetTables = flags.dropTargetTables === true;
    if (dropTargetTables && !(await isDropAgreed(client, sending))) return NOT_CANCELLED;
    return client.cancelMigration(workflowId, {
      by,
      dropTargetTables,
      ...(flags.giveUp === true ? { giveUp: true } : {}),
    });
  },
});

export const switchedCommand = defineMessage({
  brief: 'Confirm that the clients now write to the target (if there is no switch command); ends a redirect',
  examples: ['temporal-hbase switched migrate-dc-exit-1'],
  flags: {},
  send: (client, { workflowId, by }) => client.clientsSwitched(workflowId, by),
});

export const withoutCommand = defineMessage<{ tables: string }>({
  brief: 'Continue without some tables; they stay on the source, and a later migration takes over their copies',
  examples: ['temporal-hbase without migrate-dc-exit-1 --tables shop:items'],
  flags: {
    tables: neededText('Tables to leave behind, comma-separated', 'tables'),
  },
  send: (client, { workflowId, by, flags }) =>
    client.cutOverWithout(workflowId, { by, tables: splitList(flags.tables) }),
});
