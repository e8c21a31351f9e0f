import { toIso } from '../../workflows/contract/quantities.ts';

/** For example `2026-05-02 08:00:15 UTC`. It is never later than the time itself. */
export function formatShortTime(ms: number): string {
  return `${toIso(ms).slice(0, 19).replace('T', ' ')} UTC`;
}
