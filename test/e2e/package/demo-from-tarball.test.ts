import { test } from 'vitest';
import { expectDemoLosesNothing } from './demo-from.ts';

test('an install from the tarball, with the oldest SDK: the demo migrates and loses no write', async () => {
  await expectDemoLosesNothing({ from: 'tarball', sdk: 'oldest' });
});
