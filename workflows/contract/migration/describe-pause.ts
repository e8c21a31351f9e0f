import { describeForecast, formatBound, type PauseForecast } from './pause-forecast.ts';
import type { MigrationPhase, MigrationStatus } from './status.ts';

const BEFORE_GATE: ReadonlySet<MigrationPhase> = new Set([
  'planning',
  'claiming',
  'preparing',
  'copying',
  'catching-up',
  'verifying',
]);

/** The gate always shows the forecast. Earlier phases show it only if it does not fit, so that an operator can act in time. */
export function describePause({
  pauseForecast,
  phase,
}: MigrationStatus): { message: string; fix?: string } | undefined {
  if (pauseForecast === undefined) return undefined;
  const { fits } = pauseForecast;
  if (phase !== 'awaiting-approval' && (fits || !BEFORE_GATE.has(phase))) return undefined;
  return { message: describeForecast(pauseForecast), ...(!fits && { fix: advise(pauseForecast) }) };
}

function advise({ neededBoundMs, tables }: PauseForecast): string {
  if (neededBoundMs === undefined) return 'approve when replication has caught up';
  const raise = `send changeCutover with {"maxWritePause": "${formatBound(neededBoundMs)}"}`;
  return tables > 1 ? `${raise}; or leave tables for a later wave: cutOverWithout` : raise;
}
