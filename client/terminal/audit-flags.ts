import { Failure } from '../../workflows/contract/failure.ts';
import { flag, text } from './flags.ts';

/** The options that `audit` and `backup audit` share. */
export const AUDIT_FLAGS = {
  since: text('Only entries since this time, or younger than this (default: all)', '30d'),
  lines: flag('Print JSON Lines: one object per line'),
};

/** An age such as `30d`, or a time with its zone. */
export async function toSince(given: string | undefined, nowMs: number): Promise<string | undefined> {
  if (given === undefined) return undefined;
  const { parseDuration } = await import('../../workflows/contract/requests/duration.ts');
  const ageMs = parseDuration(given);
  const ms = ageMs === undefined ? Date.parse(given) : nowMs - ageMs;
  if (!Number.isNaN(ms)) return new Date(ms).toISOString();
  const message = `--since ${JSON.stringify(given)} must be an age or a time, such as 30d or 2026-11-01T00:00:00Z.`;
  throw new Failure('request.invalid', message);
}
