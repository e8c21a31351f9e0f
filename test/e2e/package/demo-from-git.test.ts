import { test } from 'vitest';
import { expectDemoLosesNothing } from './demo-from.ts';

test('an install from a git URL, with the newest SDK: the demo migrates and loses no write', async () => {
  await expectDemoLosesNothing({ from: 'git', sdk: 'newest' });
});
