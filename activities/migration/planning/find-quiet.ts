import { createOffsetReader } from '../../../workflows/contract/requests/local-time.ts';
import type { QuietHours, QuietState } from '../../../workflows/contract/requests/quiet-hours.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

/**
 * Returns whether `atMs` is within quiet hours, and when that changes. Windows follow the wall clock, also on a day of
 * 23 or 25 hours.
 */
export function findQuiet({ timezone, windows }: Omit<QuietHours, 'stop'>, atMs: number): QuietState {
  const offsetAt = createOffsetReader(timezone);
  // The offset is applied twice, in case the time zone changes it on that day.
  const fromWallMs = (wallMs: number): number => wallMs - offsetAt(wallMs - offsetAt(wallMs));
  const wallDayMs = Math.floor((atMs + offsetAt(atMs)) / DAY_MS) * DAY_MS;
  // Start with yesterday, whose last window may still be open, and cover every day of the week.
  const days = Array.from({ length: 10 }, (_, index) => wallDayMs + (index - 1) * DAY_MS);
  const spans = days.flatMap((dayMs) =>
    windows
      .filter((window) => window.days.includes((new Date(dayMs).getUTCDay() + 6) % 7))
      .map(({ fromMinute, toMinute }): Span => ({
        fromMs: fromWallMs(dayMs + fromMinute * MINUTE_MS),
        toMs: fromWallMs(dayMs + toMinute * MINUTE_MS),
      })),
  );
  const next = join(spans).find(({ toMs }) => toMs > atMs);
  if (next === undefined) throw new RangeError('quiet hours without a window');
  return next.fromMs <= atMs ? { isQuiet: true, untilMs: next.toMs } : { isQuiet: false, untilMs: next.fromMs };
}

interface Span {
  fromMs: number;
  toMs: number;
}

/** Merges windows that touch or overlap. */
function join(spans: readonly Span[]): Span[] {
  const joined: Span[] = [];
  for (const span of spans.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = joined.at(-1);
    if (last !== undefined && span.fromMs <= last.toMs) last.toMs = Math.max(last.toMs, span.toMs);
    else joined.push({ ...span });
  }
  return joined;
}
