import type { WatchState } from '../../../workflows/contract/backup/alerts.ts';

/**
 * Reads the alert state from the result of the watch's previous run, whichever release wrote it. The state is empty for
 * the first run of a schedule.
 */
export function toWatchState(before: unknown): WatchState {
  const { standing, outbox } = (before as { state?: Partial<WatchState> } | null | undefined)?.state ?? {};
  if (!Array.isArray(standing) || !Array.isArray(outbox)) return { standing: [], outbox: [] };
  return {
    standing: standing.map((trouble) => withTodaysLevel(withCode(trouble))),
    outbox: outbox.map(({ target, message }) => {
      const status = message.status && withTodaysLevel(message.status);
      return { target, message: { ...withTodaysLevel(withCode(message)), status } };
    }),
  };
}

/** Release 0.1.0 stored the code as `kind`, and 0.3.0 to 0.6.0 stored it under both names. */
function withCode<T extends { code?: string }>(stored: T & { kind?: string }): T {
  const { kind, ...rest } = stored;
  return { ...(rest as T), code: stored.code ?? kind };
}

/** Release 0.1.0 called the worst level `critical`. */
function withTodaysLevel<T extends { level: string }>(stored: T): T {
  return stored.level === 'critical' ? { ...stored, level: 'error' } : stored;
}
