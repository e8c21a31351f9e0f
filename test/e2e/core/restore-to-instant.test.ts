import { test } from 'vitest';
import { expectInstantRestored } from '../backup/restore-an-instant.ts';
import { BACKUP_ROOT, openSharedBench } from '../support.ts';

test('a backup and archived WALs bring a table back on the other cluster, as it was at an instant', async () => {
  await using bench = await openSharedBench();
  await expectInstantRestored(bench, BACKUP_ROOT);
});
