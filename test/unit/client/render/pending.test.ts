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
])('a step that %s: is shown as tried again, or not', (_what, change, expected) => {
  const step: PendingStep = { step: 'watchRun', workflowId: 'migrate', attempt: 2, state: 'started', ...change };
  expect(isTryingAgain(step)).toBe(expected);
});

test('a step that waits for another run: says for which one, and not how often it looked', () => {
  const step: PendingStep = { step: 'leaseRoot', workflowId: 'w', attempt: 57, state: 'scheduled', lastFailure: BUSY };
  expect(formatTrying(step, 0)).toBe(BUSY.message);
});
