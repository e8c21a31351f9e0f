import { type PreflightFinding, preflightFinding } from '../../workflows/contract/migration/preflight-codes.ts';
import { findingIf, type PreflightFacts, type SideFacts } from './facts.ts';

/**
 * Servers tell their clock with their reports: seconds old, and many more on a busy machine, so less than this says
 * nothing. The cutover itself measures exactly, by cells that the servers stamp.
 */
const READING_ERROR_MS = 30_000;
/** Twice `hbase.master.maxclockskew`, beyond which a server is refused by its own master. */
const LARGEST_MS = 60_000;

/** A target behind the source makes the cutover wait inside the fence (H6). */
export function judgeClocks({ source, target }: Pick<PreflightFacts, 'source' | 'target'>): PreflightFinding[] {
  const readings = [...toReadings(source), ...toReadings(target)];
  if (readings.length === 0) return [];
  const first = readings.reduce((least, next) => (next.clockMs < least.clockMs ? next : least));
  const last = readings.reduce((most, next) => (next.clockMs > most.clockMs ? next : most));
  const skewMs = last.clockMs - first.clockMs;
  return findingIf(skewMs > READING_ERROR_MS, () =>
    preflightFinding('clock.skew', {
      level: skewMs > LARGEST_MS ? 'error' : 'warn',
      message: `Clocks are ${Math.round(skewMs / 1_000)} s apart: ${first.server} is behind ${last.server}.`,
    }),
  );
}

function toReadings({ name, clocks }: SideFacts) {
  return clocks.map(({ server, clockMs }) => ({ server: `${name}/${server}`, clockMs }));
}
