import { describeCutoverChange } from '../../../contract/migration/describe-cutover-change.ts';
import { describeFailover } from '../../../contract/migration/describe-failover.ts';
import { describeLocality } from '../../../contract/migration/describe-locality.ts';
import { describePause } from '../../../contract/migration/describe-pause.ts';
import { describeSwitch, toFailoverSwitch, warnOfOutage } from '../../../contract/migration/describe-switch.ts';
import { describeWayBack, describeWayBackAhead } from '../../../contract/migration/describe-way-back.ts';
import { describeRedirect } from '../../../contract/migration/hold.ts';
import type { MigrationStatus, TableStatus } from '../../../contract/migration/status.ts';
import type { Blocker } from '../../../contract/findings.ts';
import { andMore, failure, lastNotice, refusedSignal, seconds, toDetails } from '../../details.ts';
import { formatBytes, formatShortTime, plural } from '../../../contract/quantities.ts';
import { NO_TWIN, PLAN_OUTDATED } from '../../../contract/migration/run-watch.ts';
import { parseShellCommands } from '../../../contract/shell-advice.ts';
import { toMarkdownCode, toMarkdownText } from '../../../contract/markdown.ts';
import { describeLateWrites } from '../../../contract/migration/late-writes.ts';

const MAX_TABLES = 12;
const MAX_BLOCKERS = 6;

/** Returns the workflow's current details for the Web UI, the most important part first. */
export function toCurrentDetails(status: MigrationStatus): string {
  const parts = [
    refusedSignal,
    headline,
    failure,
    clients,
    lateWrites,
    wayBack,
    redirect,
    failover,
    approval,
    cutoverChange,
    wayBackAhead,
    pause,
    blockers,
    twins,
    cutover,
    locality,
    backlog,
    tableList,
    residues,
    lastNotice,
  ];
  return toDetails(parts.map((part) => part(status)));
}

function headline({ phase, since, asOf, source, target, runId, paused, tables }: MigrationStatus): string {
  const words = phase.replaceAll('-', ' ');
  const run = runId === undefined ? '' : ` · run \`${runId}\``;
  const counts = tables.length === 0 ? '' : ` · ${countTables(tables)}`;
  const state = `**${words}**${paused ? ' (paused)' : ''} since ${formatShortTime(since)}`;
  return `${state}\n\n${toMarkdownText(source)} → ${toMarkdownText(target)}${counts}${run} · as of ${formatShortTime(asOf)}`;
}

/** Says whether the clients may be switched. An operator who has sent a signal gets no response, and reads it here. */
function clients(status: MigrationStatus): string {
  const text = status.blockers.find(({ code }) => code === 'clients')?.message ?? describeSwitch(status);
  return text === undefined ? '' : `**${toMarkdownText(text, 300)}**`;
}

function wayBack(status: MigrationStatus): string {
  const offer = describeWayBack(status);
  if (offer === undefined) return '';
  const message = status.wayBack?.isRolledBack === true ? 'startCutover' : 'rollBack';
  const isOpen = status.phase === 'way-back';
  return `**${toMarkdownText(offer, 300)}**${isOpen ? `\n\nSend \`${message}\` to move the clients, or \`completeMigration\`.` : ''}`;
}

function redirect(status: MigrationStatus): string {
  return describeRedirect(status.redirect, 3)
    .map((line) => toMarkdownText(line, 200))
    .join('\n\n');
}

function failover(status: MigrationStatus): string {
  const [head, ...lines] = describeFailover(status);
  if (head === undefined) return '';
  const body = `{"by": "", "digest": ${JSON.stringify(status.failover?.digest)}}`;
  const warning = warnOfOutage(toFailoverSwitch(status));
  const warnings = warning === undefined ? [] : ['', `**${toMarkdownText(warning, 300)}**`];
  const confirm = status.failover?.confirmed
    ? []
    : [
        ...warnings,
        '',
        `**To fail over**, send \`failOver\` with your name in \`by\`. The first click on Submit may only reformat it:\n\n\`${body}\``,
      ];
  const items = lines.slice(0, MAX_BLOCKERS).map((line) => `- ${toMarkdownText(line, 160)}`);
  return [`**${toMarkdownText(head)}**`, '', ...items, ...andMore(lines.length - MAX_BLOCKERS), ...confirm].join('\n');
}

function blockers({ blockers: all }: MigrationStatus): string {
  if (all.length === 0) return '';
  const lines = all.slice(0, MAX_BLOCKERS).map(blockerLine);
  return ['**Waiting for**', '', ...lines, ...andMore(all.length - MAX_BLOCKERS)].join('\n');
}

/**
 * Replaces the advice of `plan-outdated`, which is too long for this page and would be truncated. That advice can
 * contain a `grant` command, which would grant global rights if it were cut off before its table name.
 */
const OF_OUTDATED_PLAN = `the query status says what to do; or send resume with the code ${PLAN_OUTDATED} to accept it`;

function blockerLine({ code, table, message, since, fix }: Blocker): string {
  const about = table === undefined ? '' : ` of ${toMarkdownCode(table)}`;
  const advice = code === PLAN_OUTDATED ? OF_OUTDATED_PLAN : fix;
  const cure = advice === undefined || code === NO_TWIN ? '' : ` → ${toMarkdownText(advice, 120)}`;
  return `- **${code}**${about} since ${formatShortTime(since)}: ${toMarkdownText(message, 160)}${cure}`;
}

/**
 * Lists the commands that create the missing twins. They are never truncated, and are formatted as code, because the
 * Web UI would otherwise turn their straight quotes into curly ones.
 */
function twins({ blockers: all }: MigrationStatus): string {
  const fix = all.find(({ code }) => code === NO_TWIN)?.fix;
  if (fix === undefined) return '';
  return [
    '**Before the approval**, run the commands that the query `status` has for this blocker in the HBase shell. ' +
      `To accept the gap instead, send \`resume\` with \`{"by": "", "code": "${NO_TWIN}"}\`.`,
    '',
    ...parseShellCommands(fix).map(
      ({ cluster, command }) => `- on ${toMarkdownText(cluster)}: ${toMarkdownCode(command)}`,
    ),
  ].join('\n');
}

/**
 * Shows how to approve, with JSON that can be pasted into the form for a signal or for an update. The JSON contains
 * spaces, because the page wraps lines only at spaces and cuts off what is too long. Its `by` is empty on purpose: the
 * approval is refused until a name is filled in.
 */
function approval({ canCutOver, evidenceDigest, approvalExpiresAt }: MigrationStatus): string {
  if (!canCutOver || evidenceDigest === undefined) return '';
  const until = approvalExpiresAt === undefined ? '' : ` (until ${formatShortTime(approvalExpiresAt)})`;
  const body = `{"by": "", "digest": ${JSON.stringify(evidenceDigest)}}`;
  return `**To approve**${until}, send the update or signal \`approveCutover\` with your name in \`by\`. The first click on Submit may only reformat it:\n\n\`${body}\``;
}

function cutoverChange({ changedCutover }: MigrationStatus): string {
  return changedCutover === undefined ? '' : toMarkdownText(describeCutoverChange(changedCutover), 300);
}

function wayBackAhead(status: MigrationStatus): string {
  return status.canCutOver ? toMarkdownText(describeWayBackAhead(status) ?? '', 300) : '';
}

function pause(status: MigrationStatus): string {
  const { message, fix } = describePause(status) ?? {};
  if (message === undefined) return '';
  return `**Forecast** ${toMarkdownText(message, 160)}${fix === undefined ? '' : ` → ${toMarkdownText(fix, 160)}`}`;
}

function locality(status: MigrationStatus): string {
  const { message, fix } = describeLocality(status) ?? {};
  if (message === undefined) return '';
  return `**Locality** ${toMarkdownText(message, 160)}${fix === undefined ? '' : ` → ${toMarkdownText(fix, 160)}`}`;
}

function cutover({ cutovers }: MigrationStatus): string {
  const last = cutovers.at(-1);
  if (last === undefined) return '';
  const steps = last.steps.map(({ name, durationMs, outcome }) => {
    const time = durationMs === undefined ? '…' : ` ${seconds(durationMs)}`;
    return `${name}${time}${outcome === 'failed' ? ' **failed**' : ''}`;
  });
  const pause = last.writePauseMs === undefined ? '' : ` · writes paused ${seconds(last.writePauseMs)}`;
  const why = last.failure === undefined ? '' : `\n\n${toMarkdownText(last.failure.message, 200)}`;
  return `**${last.isRehearsal ? 'Rehearsal' : 'Cutover'} ${last.epoch}** ${last.outcome ?? 'running'}${pause}\n\n${steps.join(' · ')}${why}`;
}

const WATCHED: ReadonlySet<string> = new Set([
  'catching-up',
  'verifying',
  'awaiting-approval',
  'replicating',
  'way-back',
]);

/**
 * Tells the user to read the progress in the heartbeats, instead of showing figures. The details are updated only when
 * the history gets a new event, so a figure here could be hours old.
 */
function backlog({ phase }: MigrationStatus): string {
  if (phase === 'copying')
    return "**Progress** is in the heartbeat of each table's child workflow, under _Pending Activities_.";
  return WATCHED.has(phase)
    ? '**Progress, lag and held WALs** are in the last heartbeats, under _Pending Activities_.'
    : '';
}

function countTables(tables: readonly TableStatus[]): string {
  const counts = new Map<string, number>();
  for (const { phase } of tables) counts.set(phase, (counts.get(phase) ?? 0) + 1);
  return `**${plural(tables.length, 'table')}**: ${[...counts].map(([phase, count]) => `${count} ${phase}`).join(', ')}`;
}

function tableList({ tables }: MigrationStatus): string {
  if (tables.length === 0) return '';
  const urgent = [...tables].sort((a, b) => urgency(b) - urgency(a));
  const lines = urgent.slice(0, MAX_TABLES).map(tableLine);
  return ['**Tables**', '', ...lines, ...andMore(tables.length - MAX_TABLES)].join('\n');
}

function tableLine({ table, phase, sizeBytes, verification, failure: cause, leftOutBy }: TableStatus): string {
  const proof =
    verification === undefined
      ? ''
      : `, ${verification.files ? 'files' : plural(verification.cells, 'cell')} ${verification.result} for writes up to ${formatShortTime(verification.provenUntilMs)}`;
  const why = cause === undefined ? '' : `, ${cause.code}: ${toMarkdownText(cause.message, 80)}`;
  const left = leftOutBy === undefined ? '' : `, left out by ${toMarkdownText(leftOutBy)}`;
  return `- ${toMarkdownCode(table)} ${phase}, ${formatBytes(sizeBytes)}${proof}${why}${left}`;
}

function urgency({ phase, leftOutBy }: TableStatus): number {
  if (leftOutBy !== undefined) return 0;
  if (phase === 'quarantined' || phase === 'mismatch') return 2;
  return phase === 'waiting' || phase === 'verified' || phase === 'cut-over' ? 0 : 1;
}

function lateWrites({ lateWrites: all }: MigrationStatus): string {
  if (all === undefined) return '';
  const lines = all.slice(0, 3).map((late) => `- ${toMarkdownText(describeLateWrites(late))}`);
  return ['**Late writes stayed behind.** `status` has the commands.', '', ...lines, ...andMore(all.length - 3)].join(
    '\n',
  );
}

/** A command is never truncated, because the user will paste it. */
function residues({ residues: all }: MigrationStatus): string {
  if (all.length === 0) return '';
  const lines = all
    .slice(0, 3)
    .map(
      ({ cluster, what, command }) =>
        `- ${toMarkdownText(cluster)}: ${toMarkdownText(what, 80)}: ${toMarkdownCode(command)}`,
    );
  return ['**Left on purpose**', '', ...lines, ...andMore(all.length - 3)].join('\n');
}
