import { createLocalTime } from '../../../workflows/contract/requests/local-time.ts';

/** Calendar periods of a backup, as keys that are equal exactly for two instants of the same period. */
export interface Periods {
  /** `2026-11-21`. */
  day: string;
  /** ISO 8601: weeks start on Monday and belong to the year of their Thursday, e.g. `2026-W53`. */
  week: string;
  month: string;
  year: string;
}

/**
 * Returns a function that finds an instant's periods by local time in an IANA time zone, so a day of 23 or 25 hours is
 * one day.
 *
 * @throws RangeError for an unknown time zone.
 */
export function createCalendar(timezone: string): (ms: number) => Periods {
  const toLocalTime = createLocalTime(timezone);
  return (ms) => {
    const date = toLocalTime(ms).toPlainDate();
    return {
      day: date.toString(),
      week: `${date.yearOfWeek}-W${String(date.weekOfYear).padStart(2, '0')}`,
      month: date.toPlainYearMonth().toString(),
      year: String(date.year),
    };
  };
}
