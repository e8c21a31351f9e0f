import { formatDuration } from '../quantities.ts';
import type { MigrationStatus } from './status.ts';

/** For example `cut over; way back to old until 2026-05-02T08:00:00.000Z`. */
export function describeWayBack({ wayBack, requested, source, target }: MigrationStatus): string | undefined {
  if (requested !== undefined) {
    const { move, by, predictedPauseMs: pauseMs } = requested;
    const pause = pauseMs === undefined ? '' : `; predicted write pause ${formatDuration(pauseMs)}`;
    return `${move} from ${source} to ${target}, asked for by ${by}${pause}`;
  }
  if (wayBack === undefined) return undefined;
  const { isRolledBack, to, until, ended } = wayBack;
  const moved = isRolledBack ? 'rolled back' : 'cut over';
  return ended === undefined ? `${moved}; way back to ${to} until ${until}` : `${moved}; no way back. ${ended.message}`;
}
