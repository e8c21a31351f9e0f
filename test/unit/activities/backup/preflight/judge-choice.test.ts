import { expect, test } from 'vitest';
import { judgeChoice } from '../../../../../activities/backup/preflight/judge-choice.ts';
import { buildRecord } from '../roots/build-backup.ts';

test('judgeChoice: names the requested tables whose backup has failed', () => {
  const failed = [{ table: 'shop:lost', code: 'backup.failed', message: 'no snapshot' }];
  const record = { ...buildRecord({ startedAt: '2026-01-01T00:00:00Z' }), failed };
  const judge = (tables: string[]) => {
    const request = { cluster: 'old', backup: record.id, tags: {}, tables, toMs: undefined };
    return judgeChoice({ request, record, tables: [], restored: [], backups: [], unusedNow: [] });
  };
  expect(judge(['shop:*'])).toMatchObject([{ code: 'restore.partial', message: expect.stringContaining('shop:lost') }]);
  expect(judge(['other:*'])).toEqual([]);
});
