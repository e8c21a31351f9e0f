import { expect, test } from 'vitest';
import { toCommands } from '../../../../../workflows/contract/migration/to-commands.ts';
import { HOW_TO_GIVE_UP } from '../../../../../workflows/flow/migration/requests/operator-requests.ts';
import { HELD_FIX } from '../../../../../workflows/flow/migration/retry-on-resume.ts';

test.each([
  ['send resume', 'temporal-hbase resume w'],
  [
    'send resume with {"code": "rejected"} to allow approvals again, or cancelMigration',
    'temporal-hbase resume w --what rejected to allow approvals again, or temporal-hbase cancel w',
  ],
  [HELD_FIX, 'fix the cause; the step is tried again by itself, or at once by temporal-hbase resume w'],
  [HOW_TO_GIVE_UP, 'temporal-hbase cancel w --give-up: the run ends, and clean can remove the rest later'],
  [
    'look at the cause, then retryTable (with "repair" if a few rows differ), or cutOverWithout',
    'look at the cause, then temporal-hbase retry w shop:a (with --repair if a few rows differ), or temporal-hbase without w --tables shop:a',
  ],
  ['switch the clients, then send clientsSwitched', 'switch the clients, then temporal-hbase switched w'],
  ['free space', 'free space'],
])('toCommands turns "%s" into CLI wording', (text, expected) => {
  expect(toCommands(text, { workflowId: 'w', table: 'shop:a' })).toBe(expected);
});
