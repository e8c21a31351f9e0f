import { waitUntil } from '../../../sandbox/host/wait-until.ts';

/** @returns a time after `ms`, which has come. */
export function untilLater(ms: number): Promise<number> {
  const what = `a time after ${new Date(ms).toISOString()}`;
  return waitUntil(() => (Date.now() > ms ? Date.now() : undefined), { what, timeoutMs: 60_000 });
}
