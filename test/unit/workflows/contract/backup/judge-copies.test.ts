import { expect, test } from 'vitest';
import type { CatalogueSummary, CopySummary } from '../../../../../workflows/contract/backup/catalogue.ts';
import { judgeCopies } from '../../../../../workflows/contract/backup/judge-copies.ts';

const HOUR_MS = 3_600_000;
const NEWEST = { id: '20261120T070000Z-a', finishedAt: '2026-11-20T07:00:00.000Z' };
const COLD: CopySummary = {
  root: 'cold',
  place: { storage: 's3a://cold', site: 'cloud' },
  sets: [{ set: 'shop', cluster: 'old', backups: 2, newest: NEWEST }],
};

/** Five hours after the newest copy; the first root is on the HDFS of its cluster. */
function judge(copies: CopySummary[], copiedMs?: number) {
  const here = { storage: 'hdfs://old', site: 'berlin' };
  const catalogue = { backups: [], damaged: [], copies, places: [here, here] } as unknown as CatalogueSummary;
  const nowMs = Date.parse(NEWEST.finishedAt) + 5 * HOUR_MS;
  return judgeCopies({ set: 'shop', cluster: 'old', catalogue, objective: { copiedMs }, nowMs, hasBackups: true });
}

test.each<[string, CopySummary[], object]>([
  ['no second root', [], { copies: 2, storages: 1, offSite: 0 }],
  ['a root at another site', [COLD], { copies: 3, storages: 2, offSite: 1 }],
  [
    'a root that has other sets only',
    [{ ...COLD, sets: [{ ...COLD.sets[0]!, set: 'crm' }] }],
    { copies: 2, offSite: 0 },
  ],
  ['a root that cannot be read', [{ ...COLD, unread: 'refused', sets: [] }], { copies: 2, offSite: 0 }],
])('with %s, the 3-2-1 rule counts only the copies that exist now', (_what, copies, status) => {
  expect(judge(copies).status).toMatchObject(status);
});

test.each<[string, CopySummary[], number | undefined, string[]]>([
  ['young enough', [COLD], 6 * HOUR_MS, []],
  ['too old', [COLD], 4 * HOUR_MS, ['the newest backup with a copy']],
  ['missing', [], 4 * HOUR_MS, ['no complete backup has a copy']],
  ['missing, and not wanted', [], undefined, []],
  ['in a root that cannot be read', [{ ...COLD, unread: 'refused', sets: [] }], undefined, ['cannot be read: refused']],
])('checks the objective for copies when they are %s', (_what, copies, copiedMs, said) => {
  const troubles = said.map((words) => ({ code: 'uncopied', message: expect.stringContaining(words) }));
  expect(judge(copies, copiedMs).troubles).toMatchObject(troubles);
});
