import { describePause } from '../../../workflows/contract/migration/describe-pause.ts';
import {
  describeForecast,
  formatBound,
  type ProposedWave,
} from '../../../workflows/contract/migration/pause-forecast.ts';
import type { MigrationRequest, PlanReport } from '../../../workflows/contract/migration/plan.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { toTableEntries } from '../../../workflows/contract/migration/table-entries.ts';
import { formatDuration } from '../../../workflows/contract/quantities.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { toCommands } from '../../../workflows/contract/migration/to-commands.ts';

/** Formats the write pause that is forecast for a running migration, with commands as advice. */
export function formatPause(status: MigrationStatus): string[] {
  const { message, fix } = describePause(status) ?? {};
  if (message === undefined) return [];
  return [fix === undefined ? message : `${message} → ${toCommands(fix, status)}`];
}

/** Formats the write pause that is forecast for a plan, with the options that would keep it within the limit. */
export function formatPlannedPause({
  plan: { pauseForecast, request },
  waves = [],
}: Omit<PlanReport, 'steps'>): string[] {
  if (pauseForecast === undefined) return [];
  const { neededBoundMs, holdPauseMs, reason } = pauseForecast;
  return [
    describeForecast(pauseForecast),
    reason,
    'this is an estimate: the run measures the clusters, and shows its forecast before the approval',
    ...(holdPauseMs === undefined
      ? []
      : [`recommended: --fence hold reopens no region, and pauses writes for about ${formatDuration(holdPauseMs)}`]),
    ...(neededBoundMs === undefined ? [] : [`one wave fits with --max-write-pause ${formatBound(neededBoundMs)}`]),
    ...(waves.length === 0
      ? []
      : [`or migrate ${waves.length} waves, one after another:`, ...waves.map((wave) => formatWave(wave, request))]),
  ];
}

function formatWave({ tables, predictedPauseMs, neededBoundMs }: ProposedWave, request: MigrationRequest): string {
  const bound = neededBoundMs === undefined ? '' : ` --max-write-pause ${formatBound(neededBoundMs)}`;
  const entries = toTableEntries(tables, request);
  const choice = entries
    ? `"tables": ${JSON.stringify(entries)} in the request`
    : `--tables ${toShellWord(tables.join(','))}`;
  return `  pause ${formatDuration(predictedPauseMs)}: ${choice}${bound}`;
}
