import { createOffsetReader } from '../../../workflows/contract/requests/local-time.ts';
import type { Calendar } from './calendar.ts';
import type { Timing } from './timing.ts';

const DAY_MS = 86_400_000;
/** How far ahead firings are searched. A schedule for 29 February may not fire for eight years (2096 to 2104). */
const HORIZON_DAYS = 8 * 366;
const ENOUGH = 10_000;
const NEXT_RUNS = 3;

/** Gaps between two runs, by the wall clock: a change of daylight saving time is not counted. */
export interface Gaps {
  minMs: number;
  maxMs: number;
}

/** Returns undefined if the schedule fires at most once. */
export function measureGaps({ calendars, intervals }: Timing, nowMs: number): Gaps | undefined {
  const [interval] = intervals;
  if (interval !== undefined) return { minMs: interval.everyMs, maxMs: interval.everyMs };
  const firings = listFirings(calendars, { fromMs: nowMs, days: HORIZON_DAYS });
  if (firings.length < 2) return undefined;
  const gaps = firings.slice(1).map((firing, index) => firing - (firings[index] ?? 0));
  return { minMs: gaps.reduce((a, b) => Math.min(a, b)), maxMs: gaps.reduce((a, b) => Math.max(a, b)) };
}

/**
 * Returns the next runs of a cron line or a calendar in the schedule's time zone, formatted as `2027-01-03 00:00`.
 * Returns no runs for an interval.
 */
export function listNextRuns({ calendars, timezone }: Timing, nowMs: number): string[] {
  const offsetAt = createOffsetReader(timezone);
  const wallNowMs = nowMs + offsetAt(nowMs);
  const today = listFirings(calendars, { fromMs: wallNowMs, days: 1 }).filter((wallMs) => wallMs > wallNowMs);
  const later = listFirings(calendars, { fromMs: wallNowMs + DAY_MS, days: HORIZON_DAYS, enough: 2 * NEXT_RUNS });
  const runs: string[] = [];
  for (const wallMs of [...today, ...later]) {
    if (runs.length < NEXT_RUNS && isOnClock(wallMs, offsetAt)) runs.push(formatWallClock(wallMs));
  }
  return runs;
}

interface Span {
  fromMs: number;
  days: number;
  /** Stops at the end of the day on which this many firings were found. */
  enough?: number;
}

/** Lists when the calendars fire, from the day of `fromMs` on, in ms of a clock without daylight saving time. */
function listFirings(calendars: Calendar[], { fromMs, days, enough = ENOUGH }: Span): number[] {
  const firstDay = Math.floor(fromMs / DAY_MS);
  const times = calendars.map(listTimesOfDay);
  const firings: number[] = [];
  for (let day = firstDay; day < firstDay + days && firings.length < enough; day += 1) {
    const ofDay = times.flatMap((list, index) => (matchesDay(calendars[index], day) ? list : []));
    firings.push(...[...new Set(ofDay)].sort((a, b) => a - b).map((ms) => day * DAY_MS + ms));
  }
  return firings;
}

function listTimesOfDay({ hour, minute, second }: Calendar): number[] {
  const seconds = (h: number, m: number) => second.map((s) => (h * 3_600 + m * 60 + s) * 1_000);
  return hour.flatMap((h) => minute.flatMap((m) => seconds(h, m)));
}

function matchesDay(calendar: Calendar | undefined, day: number): boolean {
  const date = new Date(day * DAY_MS);
  return (
    calendar !== undefined &&
    calendar.dayOfMonth.includes(date.getUTCDate()) &&
    calendar.month.includes(date.getUTCMonth() + 1) &&
    calendar.dayOfWeek.includes(date.getUTCDay()) &&
    (calendar.year.length === 0 || calendar.year.includes(date.getUTCFullYear()))
  );
}

/**
 * The runs of the coming year that are skipped because their time does not exist when daylight saving time begins.
 * Temporal matches the wall clock literally. The format is `2027-03-28 02:00`.
 */
export function listSkippedRuns({ calendars, timezone }: Timing, nowMs: number): string[] {
  const offsetAt = createOffsetReader(timezone);
  const days = Array.from({ length: 370 }, (_, index) => (Math.floor(nowMs / DAY_MS) + index) * DAY_MS);
  return days
    .filter((ms) => offsetAt(ms - DAY_MS) < offsetAt(ms + 2 * DAY_MS))
    .flatMap((ms) => listFirings(calendars, { fromMs: ms, days: 1 }))
    .filter((wallMs) => !isOnClock(wallMs, offsetAt))
    .map(formatWallClock);
}

function formatWallClock(wallMs: number): string {
  return new Date(wallMs).toISOString().slice(0, 16).replace('T', ' ');
}

function isOnClock(wallMs: number, offsetAt: (utcMs: number) => number): boolean {
  const offsets = [offsetAt(wallMs - DAY_MS), offsetAt(wallMs + DAY_MS)];
  return offsets.some((offset) => offsetAt(wallMs - offset) === offset);
}
