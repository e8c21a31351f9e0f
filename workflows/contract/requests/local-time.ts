/**
 * Returns a function that gives the local time of an instant, in a zone that the field `timezone` accepts. It is not for
 * workflows: their replay must not depend on the zone rules of one worker.
 *
 * @throws RangeError for an unknown time zone.
 */
export function createLocalTime(timezone: string): (ms: number) => Temporal.ZonedDateTime {
  // `Temporal` knows only IANA's names. `Intl` turns Java's short ones, such as "PST", into those.
  const { timeZone } = new Intl.DateTimeFormat('en', { timeZone: timezone }).resolvedOptions();
  return (ms) => new Date(ms).toTemporalInstant().toZonedDateTimeISO(timeZone);
}

/** Returns a function that gives the zone's offset from UTC at an instant, in milliseconds. */
export function createOffsetReader(timezone: string): (ms: number) => number {
  const toLocalTime = createLocalTime(timezone);
  return (ms) => toLocalTime(ms).offsetNanoseconds / 1e6;
}
