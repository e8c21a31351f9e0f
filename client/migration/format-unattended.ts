import type { LastKnown } from '../../workflows/contract/migration/last-known.ts';
import { formatDuration, formatSince } from '../../workflows/contract/quantities.ts';
import type { UnattendedMigration } from './read-unattended.ts';
import { formatUnattended, formatUnattendedLine } from '../render/unattended.ts';
import { describePhase, describeWait } from '../render/progress.ts';

/** What is known of a migration while no worker answers for it, and what to do. */
export function formatUnattendedMigration(view: UnattendedMigration): string[] {
  const { lastKnown, nowMs } = view;
  return formatUnattended(
    view,
    lastKnown === undefined ? ['nothing else is known about it'] : formatLastKnown(lastKnown, nowMs),
  );
}

/** One line, for pipes and logs. */
export function formatUnattendedMigrationLine(view: UnattendedMigration): string {
  const { lastKnown, nowMs } = view;
  if (lastKnown === undefined) return formatUnattendedLine(view);
  return formatUnattendedLine(view, [`last known ${lastKnown.phase}`, ...formatFence(lastKnown, nowMs)]);
}

function formatLastKnown(known: LastKnown, nowMs: number): string[] {
  const { asOf, paused, source, target, runId, tables, waitsFor, more } = known;
  const run = runId === undefined ? '' : `, run ${runId}`;
  return [
    `last known, ${formatSince(asOf, nowMs)} ago: ${describePhase(known, nowMs)}${paused ? ' (paused)' : ''}`,
    `${source} → ${target}${run}, ${tables.done} of ${tables.total} tables copied`,
    ...waitsFor.map((one) => describeWait(one, nowMs)),
    ...(more === undefined ? [] : [`and ${more} more blockers`]),
    ...formatFence(known, nowMs),
  ];
}

function formatFence({ fencedUntil, source }: LastKnown, nowMs: number): string[] {
  if (fencedUntil === undefined) return [];
  const leftMs = Date.parse(fencedUntil) - nowMs;
  const when =
    leftMs > 0
      ? `gives writes back by ${fencedUntil}, in ${formatDuration(leftMs)}`
      : `should have given writes back by ${fencedUntil}`;
  return [`writes on ${source} may be fenced: its guard ${when}, unless the mark was set before`];
}
