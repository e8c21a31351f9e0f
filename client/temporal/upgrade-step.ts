/** What to do about an open run whose history this version cannot replay. `check` and `status` both say it. */
import type { Client } from '@temporalio/client';
import type { MigrationPlan } from '../../workflows/contract/migration/plan.ts';
import type { MigrationPhase } from '../../workflows/contract/migration/status.ts';
import { formatShortTime } from '../../workflows/contract/quantities.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';
import { toIsoTime } from './raw-values.ts';
import { type HistoryEvent, readEvents, readLastKnown, readStepResult } from './read-history.ts';

export interface UpgradeStep {
  /** The release on which the run's current execution began. Absent if its history shows no old release. */
  beganOn?: '0.1.0' | '0.2.0' | '0.3.0' | '0.4.0';
  fix: string;
}

const ON_LAST_RELEASE = 'Run it on workers of 0.6.0 (commit 2535565a)';
const OR_TERMINATE =
  'Or end it with `temporal workflow terminate`, and remove what it made with `temporal-hbase clean`.';
const WEEK_MS = 7 * 86_400_000;

/** In these phases a run takes no `tune`, and is not interrupted for its age. */
const ENDING: ReadonlySet<MigrationPhase> = new Set(['cutting-over', 'completing', 'cancelling', 'undoing']);

export async function readUpgradeStep(client: Client, workflowId: string): Promise<UpgradeStep> {
  const events = await readEvents(client, workflowId);
  const type = events[0]?.workflowExecutionStartedEventAttributes?.workflowType?.name;
  const isReplication = type === WORKFLOW_TYPES.replicateTables;
  const beganOn = isReplication || type === WORKFLOW_TYPES.migrateTables ? findOldRelease(events) : undefined;
  if (beganOn === undefined)
    return { fix: `Run it on the workers that it has had so far, until it has ended. ${OR_TERMINATE}` };
  const step = (fix: string): UpgradeStep => ({ beganOn, fix });
  if (beganOn === '0.1.0') return step(`Run it on workers of 0.1.0 until it has ended. ${OR_TERMINATE}`);
  const { phase = 'planning' } = (await readLastKnown(client, events)) ?? {};
  const id = toShellWord(workflowId);
  if (ENDING.has(phase))
    return step(`${ON_LAST_RELEASE} until it has ended. If it waits, \`temporal-hbase status ${id}\` says for what.`);
  if (beganOn !== '0.2.0') {
    const due = formatShortTime(Date.parse(toIsoTime(events[0]?.eventTime) ?? '') + WEEK_MS);
    const when = `That happens by itself after ${due}, while it waits and is not paused or blocked`;
    return step(`${ON_LAST_RELEASE} until it has continued as new. ${when}. Or finish or cancel it there.`);
  }
  if (isReplication)
    return step(`${ON_LAST_RELEASE}. Once its tables are compared, it continues as new within ten minutes.`);
  // Any change of the cutover makes it continue as new, also one to the value that it already has.
  const plan = await readStepResult<MigrationPlan>(client, events, { name: /^planMigration$/, at: 0 });
  const pause = plan === undefined ? '<its limit>' : `${plan.request.cutover.maxWritePauseMs / 1_000}s`;
  const tune = `\`temporal-hbase tune ${id} --max-write-pause ${pause}\``;
  return step(`${ON_LAST_RELEASE}. Once its tables are compared, run ${tune}. It keeps its copy and its settings.`);
}

/** Tells the release of a migration or a replication by the first thing that later releases write, and it lacks. */
function findOldRelease(events: readonly HistoryEvent[]): UpgradeStep['beganOn'] {
  if (!events.some((event) => event.workflowPropertiesModifiedEventAttributes)) return '0.1.0';
  if (!hasPatch(events, 'migration-2')) return '0.2.0';
  if (!hasPatch(events, 'continues-by-age')) return '0.3.0';
  // Runs of 0.4.0 and 0.5.0 begin alike, and differ from their gate on.
  return hasPatch(events, 'forecast-at-gate') && !hasPatch(events, 'follows-changes') ? '0.4.0' : undefined;
}

/** The SDK writes a patch's marker as JSON, and no codec encodes it. */
function hasPatch(events: readonly HistoryEvent[], id: string): boolean {
  return events
    .flatMap((event) => Object.values(event.markerRecordedEventAttributes?.details ?? {}))
    .some(({ payloads }) => Buffer.from(payloads?.[0]?.data ?? []).includes(JSON.stringify(id)));
}
