import { userInfo } from 'node:os';
import { buildRouteMap, type FlagParametersForType } from '@stricli/core';
import { confirm } from '../../terminal/confirm.ts';
import { toScheduleLink } from '../../temporal/connect.ts';
import { requireWorker } from '../../temporal/require-worker.ts';
import type { AppContext } from '../../terminal/context.ts';
import { defineCommand } from '../../terminal/define-command.ts';
import { PART_NAMES, type SchedulePart } from '../../../workflows/contract/backup/schedule-parts.ts';
import { flag, text, WAIT } from '../../terminal/flags.ts';
import type { ApplyFlags } from '../../backup/schedules/apply-file.ts';

/** Loaded only when a command runs, since it imports Temporal's SDK. */
const loadSchedules = () => import('../../backup/schedules/operate-schedules.ts');

interface SelectionFlags {
  only?: SchedulePart;
}

const ONLY: FlagParametersForType<SelectionFlags, AppContext> = {
  only: {
    kind: 'enum',
    values: PART_NAMES,
    brief: 'Only this schedule of the set (default: all; for `run`: backup)',
    optional: true,
  },
};
const SET = { placeholder: 'set', brief: 'A set of the backups file' };

export const applyCommand = defineCommand<ApplyFlags>({
  brief: 'Create and update the schedules of a backups file; shows the difference first',
  description:
    'Creates what is missing, updates what differs and leaves the rest alone; a schedule that someone else made is ' +
    'never changed. Doing it twice changes nothing. Pauses are kept. With --dry-run the exit code is 1 when ' +
    'something would change.',
  examples: [
    'temporal-hbase backup schedule apply backups.yaml --dry-run',
    'temporal-hbase backup schedule apply backups.yaml --clusters clusters.yaml --prune --yes',
  ],
  flags: {
    dryRun: flag('Only show the difference'),
    prune: flag('Delete schedules of this task queue that `apply` made and that are not in the file'),
    yes: flag('Do not ask for confirmation; a script is never asked'),
    clusters: text('Clusters file to check the names with (default: TEMPORAL_HBASE_CLUSTERS, else no check)', 'file'),
  },
  arguments: [{ placeholder: 'file', brief: 'The backups file' }],
  exits: { 1: 'something would change, and nothing was applied' },
  run: async (call) => (await import('../../backup/schedules/apply-file.ts')).applyFile(call),
});

const listCommand = defineCommand<object>({
  brief: 'List the schedules: when they run next, ran last, and what they missed',
  examples: ['temporal-hbase backup schedule list', 'temporal-hbase backup schedule list --json'],
  flags: {},
  async run({ flags, context, output }) {
    await using connected = await context.connect(flags);
    const { listOwnSchedules } = await import('../../backup/schedules/live-schedules.ts');
    const { formatSchedules, toListedSchedule } = await import('../../backup/schedules/format-schedules.ts');
    const live = await listOwnSchedules(connected.client);
    const listed = live.map((schedule) => toListedSchedule(schedule, toScheduleLink(connected.target, schedule.id)));
    output.document(listed);
    for (const line of formatSchedules(listed)) output.line(line);
    if (listed.length === 0) output.line('no schedule yet: temporal-hbase backup schedule apply backups.yaml');
  },
});

interface ReasonFlags extends SelectionFlags {
  reason?: string;
}

const REASON = text('Why (default: none)', 'text');

const toNote = (what: string, { reason }: ReasonFlags): string =>
  `${what} by ${userInfo().username}${reason === undefined ? '' : `: ${reason}`}`;

const pauseCommand = defineCommand<ReasonFlags>({
  brief: 'Pause a set: no new run starts, running ones finish, and `apply` keeps the pause',
  description:
    'Its watch and its WAL archive keep running. With `--only archive` the archive is stopped: the cluster keeps no ' +
    'WALs for it until it is resumed, and times in between cannot be restored.',
  examples: [
    'temporal-hbase backup schedule pause nightly --reason "new disks"',
    'temporal-hbase backup schedule pause nightly --only expiry',
  ],
  flags: { ...ONLY, reason: REASON },
  arguments: [SET],
  async run({ flags, arguments: [set = ''], context, output }) {
    await using connected = await context.connect(flags);
    const { pauseSchedules } = await loadSchedules();
    const selection = { set, part: flags.only };
    const stopWait = { onWait: (what: string) => output.note(what), interrupted: context.interrupted };
    const paused = await pauseSchedules(connected.client, { selection, note: toNote('paused', flags), stopWait });
    output.document({ paused: paused.changed.map(({ id }) => id), started: paused.started });
    for (const { id } of paused.changed) output.line(`paused ${id}`);
    const { reportStops } = await import('../../backup/schedules/report-stops.ts');
    await reportStops({ connected, output, started: paused.started });
  },
});

const resumeCommand = defineCommand<ReasonFlags>({
  brief: 'Resume a paused set: it runs again at its next scheduled time',
  examples: ['temporal-hbase backup schedule resume nightly'],
  flags: { ...ONLY, reason: REASON },
  arguments: [SET],
  async run({ flags, arguments: [set = ''], context, output }) {
    await using connected = await context.connect(flags);
    const { resumeSchedules } = await loadSchedules();
    const selection = { set, part: flags.only };
    const resumed = await resumeSchedules(connected.client, { selection, note: toNote('resumed', flags) });
    output.document({ resumed: resumed.map(({ id }) => id) });
    for (const { id } of resumed) output.line(`resumed ${id}`);
  },
});

const runCommand = defineCommand<SelectionFlags & { wait?: boolean }>({
  brief: 'Run a backup of a set now, or its expiry or drill with --only',
  examples: [
    'temporal-hbase backup schedule run nightly --wait',
    'temporal-hbase backup schedule run nightly --only drill',
  ],
  flags: { ...ONLY, wait: WAIT },
  arguments: [SET],
  async run({ flags, arguments: [set = ''], context, output }) {
    await using connected = await context.connect(flags);
    const { client, target } = connected;
    const { selectSchedules, triggerSchedule } = await loadSchedules();
    const [schedule] = await selectSchedules(client, { set, part: flags.only ?? 'backup' });
    if (schedule === undefined) return;
    await requireWorker({ ...connected, target: { ...target, taskQueue: schedule.shape.taskQueue } });
    const workflowId = await triggerSchedule(client, schedule);
    const uiLink = toScheduleLink(target, schedule.id);
    output.line(`triggered ${schedule.id}`);
    output.note(`  run: ${workflowId}`);
    output.note(`  web: ${uiLink}`);
    const triggered = { triggered: schedule.id, workflowId, uiLink };
    if (flags.wait !== true) return output.document(triggered);
    const { watchOperation } = await import('../../runs/watch-operation.ts');
    // A watch has no status to follow.
    const report =
      flags.only === 'watch'
        ? await client.workflow.getHandle(workflowId).result()
        : await watchOperation({ connected, workflowId, context, output });
    output.document({ ...triggered, report });
  },
});

const deleteCommand = defineCommand<SelectionFlags & { yes?: boolean }>({
  brief: 'Delete the schedules of a set; its backups stay in their root',
  examples: ['temporal-hbase backup schedule delete nightly', 'temporal-hbase backup schedule delete nightly --yes'],
  flags: { ...ONLY, yes: flag('Do not ask') },
  arguments: [SET],
  exits: { 1: 'nothing was deleted: the answer was no' },
  async run(call) {
    const {
      flags,
      arguments: [set = ''],
      context,
      output,
    } = call;
    await using connected = await context.connect(flags);
    const { deleteSchedule, selectSchedules } = await loadSchedules();
    const { describeEnd, findEndedArchive } = await import('../../backup/schedules/end-archive.ts');
    const selected = await selectSchedules(connected.client, { set, part: flags.only });
    for (const live of selected) {
      const ended = findEndedArchive(live);
      output.note(`deletes ${live.id}${ended === undefined ? '' : `, and ${describeEnd(ended)}`}`);
    }
    const isAgreed = await confirm(context, { question: 'Delete?', isAgreed: flags.yes === true });
    if (!isAgreed) {
      output.note('nothing was deleted');
      return 1;
    }
    // Reading `context.interrupted` installs the signal handlers, so from here on Ctrl-C cannot end the process in the
    // middle of a deletion.
    const stopWait = { onWait: (what: string) => output.note(what), interrupted: context.interrupted };
    const started: string[] = [];
    for (const live of selected) started.push(...(await deleteSchedule(connected.client, { live, stopWait })));
    output.document({ deleted: selected.map(({ id }) => id), started });
    for (const { id } of selected) output.line(`deleted ${id}`);
    const { reportStops } = await import('../../backup/schedules/report-stops.ts');
    await reportStops({ connected, output, started });
    return 0;
  },
});

export const backupScheduleRoutes = buildRouteMap<string, AppContext>({
  routes: {
    apply: applyCommand,
    list: listCommand,
    pause: pauseCommand,
    resume: resumeCommand,
    run: runCommand,
    delete: deleteCommand,
  },
  docs: { brief: 'Temporal Schedules of backups, expiry, drills and WAL archiving, from one file' },
});
