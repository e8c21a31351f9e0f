import { expect, test } from 'vitest';
import { timezone } from '../../../../../workflows/contract/requests/fields.ts';

test.each([
  ['Europe/Berlin', true],
  ['PST', true],
  ['+02:00', false],
  ['SystemV/EST5EDT', false],
])('the time zone %s is accepted only if its local times can be read: %s', (name, isAccepted) => {
  expect(timezone.safeParse(name).success).toBe(isAccepted);
});
