import { expect, test } from 'vitest';
import { toTemporalFailure } from '../../../worker/connect-worker.ts';

test("a port that never answers is reported alike if the SDK's own timeout comes first", () => {
  const cause = new Error('GetSystemInfo failed: Status { code: Cancelled, message: "Timeout expired" }');
  expect(toTemporalFailure(cause, { connection: { address: 'temporal:7233' }, namespace: 'default' })).toMatchObject({
    code: 'temporal.unreachable',
    message: 'no Temporal server answers at temporal:7233: timed out after 30 s',
  });
});
