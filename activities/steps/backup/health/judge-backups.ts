import type { JudgedSets, WatchedSet } from '../../../../workflows/contract/backup/alerts.ts';
import type { ArchiveOverview } from '../../../../workflows/contract/backup/archive.ts';
import { judgeSet } from '../../../../workflows/contract/backup/judge-set.ts';
import { WATCH } from '../../../../workflows/contract/backup/requests/watch-backups.ts';
import type { ScheduledPart } from '../../../../workflows/contract/backup/schedule-parts.ts';
import type { SetStatus, Trouble } from '../../../../workflows/contract/backup/set-status.ts';
import type { CatalogueSummary } from '../../../../workflows/contract/backup/catalogue.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { decideAlerts, type SeenSet } from '../../../backup/alerts/decide-alerts.ts';
import { recordSetMetrics } from '../../../backup/alerts/record-set-metrics.ts';
import { toWatchState } from '../../../backup/alerts/watch-state.ts';
import { readOverview } from '../../../backup/wals/read-overview.ts';
import { toRequestFailure } from '../../../backup/roots/check-names.ts';
import { readNearlyFull } from '../../../backup/roots/root-quota.ts';
import { withRoot } from '../../../backup/roots/with-root.ts';
import { readArchives } from '../../../backup/catalogue/wal-archive.ts';
import { readCopies } from '../../../backup/copies/read-copies.ts';
import { readCoverage } from '../../../backup/coverage/read-coverage.ts';
import { summariseTables } from '../../../backup/catalogue/summarise-tables.ts';
import { toSummary } from '../../../backup/catalogue/to-summary.ts';

/** A retryable error is reported as a problem only after this many attempts, so that a network blip raises no alert. */
const MAX_SILENT_ATTEMPTS = 5;
const MAX_PROBLEMS = 20;

/**
 * Judges the health of each backup set by what its backup root contains (H52). Temporal adds what only it knows: failed
 * runs and paused schedules.
 */
export const judgeBackups = defineActivity({
  name: 'judgeBackups',
  run: async ({ request, before }, world) => {
    const parsed = WATCH.parse(request);
    if ('problems' in parsed) throw toRequestFailure(parsed.problems, parsed.message);
    const seen: SeenSet[] = [];
    for (const watched of parsed.request.sets) seen.push(await seeSet(watched, world));
    const nowMs = world.deps.nowMs();
    for (const { watched, status } of seen) recordSetMetrics(world.deps.metrics, { watched, status, nowMs });
    const state = decideAlerts({ seen, before: toWatchState(before), nowMs });
    const sets = seen.flatMap(({ status }) => (status === undefined ? [] : [summarise(status)]));
    return { at: new Date(nowMs).toISOString(), sets, state };
  },
});

/** Truncates the problems, since the result is stored in the history of every watch. */
function summarise({ set, level, problems }: SetStatus): JudgedSets['sets'][number] {
  return { set, level, problems: problems.slice(0, MAX_PROBLEMS).map(({ message }) => message.slice(0, 300)) };
}

async function seeSet(watched: WatchedSet, world: StepWorld): Promise<SeenSet> {
  const schedules = await readSchedules(watched, world);
  try {
    const { set, cluster, objective } = watched;
    const found = await readSetInRoot(watched, world);
    const status = judgeSet({ set, cluster, objective, ...found, schedules, nowMs: world.deps.nowMs() });
    return { watched, status, troubles: status.problems, unknown: (trouble) => isUnknown(trouble, schedules) };
  } catch (error) {
    const trouble = toUnreadable(error, { watched, world });
    return { watched, troubles: [trouble], unknown: ({ code }) => code !== 'unreadable' };
  }
}

interface FoundInRoot {
  catalogue: CatalogueSummary;
  archive?: ArchiveOverview;
}

function readSetInRoot({ set, ...place }: WatchedSet, world: StepWorld): Promise<FoundInRoot> {
  return withRoot({ place, world, phase: `judging ${set}` }, async ({ catalogue, rootUri }) => {
    const cluster = await world.deps.cluster(place.cluster);
    const { files } = cluster;
    const { backups, damaged, copyRoots } = await catalogue.readOutlines();
    const { archives, damaged: unreadable } = await readArchives(files, rootUri);
    const holders = await catalogue.leases.list();
    const copies = await readCopies({ ...place, copyRoots }, world);
    const coverage = await readCoverage({ ...place, set, backups }, world);
    const summary = {
      backups: backups.map(toSummary),
      sets: summariseTables(backups.filter(({ record }) => record.set === set)),
      damaged: [...damaged, ...unreadable],
      holders,
      coverage,
      ...copies,
      ...(await readNearlyFull(cluster, { name: place.root, uri: rootUri })),
    };
    if (!archives.includes(set)) return { catalogue: summary };
    const nowMs = world.deps.nowMs();
    return {
      catalogue: summary,
      archive: await readOverview({ set, cluster: place.cluster, nowMs, rootUri, files, backups, isGlance: true }),
    };
  });
}

/**
 * Returns undefined if Temporal does not answer. In that case, problems that were found in the schedules earlier stay
 * open.
 */
async function readSchedules({ set }: WatchedSet, { deps, ctx }: StepWorld): Promise<ScheduledPart[] | undefined> {
  try {
    return await deps.readSchedules?.(set);
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (ctx.attempt <= MAX_SILENT_ATTEMPTS) throw toTemporalFailure(error);
    return undefined;
  }
}

function toTemporalFailure(error: unknown): Failure {
  const why = error instanceof Error ? error.message : String(error);
  return new Failure('step.not-converged', `Temporal did not answer about the schedules: ${why}`, {}, { cause: error });
}

/**
 * Whether this check cannot tell if the problem still exists. For example, once Temporal has deleted a schedule's last
 * run, it is unknown whether that run has failed.
 */
function isUnknown(
  { code, subject }: Pick<Trouble, 'code' | 'subject'>,
  schedules: ScheduledPart[] | undefined,
): boolean {
  if (code !== 'run-failed' && code !== 'paused' && code !== 'slow') return false;
  if (schedules === undefined) return true;
  const part = schedules.find((one) => one.part === subject);
  return code === 'run-failed' && part !== undefined && part.lastRun === undefined;
}

function toUnreadable(error: unknown, { watched, world }: { watched: WatchedSet; world: StepWorld }): Trouble {
  const { signal, attempt } = world.ctx;
  signal.throwIfAborted();
  if (!(error instanceof Failure) || (error.retryable && attempt <= MAX_SILENT_ATTEMPTS)) throw error;
  const message = `${watched.root} cannot be read from ${watched.cluster}: ${error.code}: ${error.message}`;
  return { code: 'unreadable', level: 'error', message };
}
