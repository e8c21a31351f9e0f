import { expect, test } from 'vitest';
import { formatTrying, isTryingAgain } from '../../../../client/render/pending.ts';
import type { PendingStep } from '../../../../client/temporal/read-pending.ts';

const LOST = { code: 'timeout', message: 'activity Heartbeat timeout' };
const BUSY = { code: 'root.busy', message: 'waiting for backups: expiry (wf) since 2026-11-21T12:00:00Z' };
const REFUSED = { code: 'hbase.failed', message: 'Class X cannot be loaded' };

test.each<[string, Partial<PendingStep>, boolean]>([
  ['runs at the first attempt', { attempt: 1 }, false],
  ['failed before', { lastFailure: REFUSED }, true],
  ['waits for another worker', { state: 'scheduled', lastFailure: LOST }, true],
  ['was taken over by another worker', { lastFailure: LOST }, false],
  ['waits for another run', { state: 'scheduled', attempt: 57, lastFailure: BUSY }, false],
  ['is paused in Temporal', { attempt: 1, state: 'paused' }, true],
])('isTryingAgain judges a step that %s', (_what, change, expected) => {
  const step: PendingStep = { step: 'watchClusters', workflowId: 'migrate', attempt: 2, state: 'started', ...change };
  expect(isTryingAgain(step)).toBe(expected);
});

test('a step that waits for another run names that run, and not its number of attempts', () => {
  const step: PendingStep = { step: 'leaseRoot', workflowId: 'w', attempt: 57, state: 'scheduled', lastFailure: BUSY };
  expect(formatTrying(step, 0)).toBe(BUSY.message);
});

test.each([
  ['a watch that has read its figures again', { heldWals: { asOf: '2030-01-01T10:00:30Z' } }, false],
  ['a copy that makes progress', { leftMs: 5_000 }, false],
  ['a step that has worked for twenty minutes', { at: '2030-01-01T10:20:00Z' }, false],
  ['a watch with the figures of the failed attempt', { heldWals: { asOf: '2030-01-01T09:59:00Z' } }, true],
  ['a copy with the heartbeat of the failed attempt', { leftMs: 5_000, at: '2030-01-01T09:59:00Z' }, true],
  ['a step that only sends heartbeats', {}, true],
  ['a step that waits for a silent cluster', { leftMs: 5_000, phase: 'export; old has not answered x' }, true],
])('the last failure of %s is shown only if it is still current', (_what, figures, isShown) => {
  const lastFailure = { code: 'agent.unavailable', message: 'no answer', at: '2030-01-01T10:00:00Z' };
  const progress = { step: 'a', phase: 'working', at: '2030-01-01T10:01:00Z', ...figures };
  expect(isTryingAgain({ step: 'a', workflowId: 'w', attempt: 4, state: 'started', lastFailure, progress })).toBe(
    isShown,
  );
});
