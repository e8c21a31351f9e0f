import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import { describeRows } from '../../schedules/harness/upgrade/describe-rows.ts';
import { judgeJobs } from '../../schedules/harness/properties.ts';
import { CONTINUED_RELEASES } from '../../support/releases.ts';
import { listLeft, PLACE, write } from '../backup/backup-site.ts';
import type { Handle } from '../workflow-environment.ts';
import {
  expectBothWorked,
  startUpgradeEnvironment,
  TABLES,
  type UpgradeEnvironment,
  type UpgradeSite,
} from './upgrade-site.ts';

let env: UpgradeEnvironment;
beforeAll(async () => {
  env = await startUpgradeEnvironment();
});
afterAll(() => env.stop());

const SET = { ...PLACE, tables: TABLES, set: 'shop' };

async function readBackupId(run: Handle): Promise<string> {
  return ((await run.result()) as unknown as BackupReport).backupId;
}

/** By the model: the backup brings back these rows, and nothing else of ours is on the cluster. */
async function expectRestored(site: UpgradeSite, backup: string, rows: string): Promise<void> {
  await (await site.start('restoreTables', { ...PLACE, backup, as: { suffix: '_back' } })).result();
  expect(describeRows(site.source, TABLES, '_back')).toBe(rows);
  expect([...listLeft(site.source), ...judgeJobs(site.world, { startOnce: true })]).toEqual([]);
}

function listInRoot({ source }: UpgradeSite, part: string): string[] {
  return [...source.state.fileSystem.nodes.keys()].filter(
    (path) => path.startsWith(`/${PLACE.root}/`) && path.includes(part),
  );
}

describe.each(CONTINUED_RELEASES)("with today's worker after %s", (release) => {
  test('a backup that the release was exporting completes, and can be restored', () =>
    env.withSite(release, async (site) => {
      await site.stopWriters();
      const rows = describeRows(site.source, TABLES);
      const released = await site.startWorker('released');
      const cutOff = released.cutOffAt(
        ({ verb }) => verb === 'jobs.poll' && listInRoot(site, '.hbase-snapshot/').length > 0,
      );
      const run = await site.start('backUpTables', { ...SET, digests: true });
      await cutOff;
      await site.upgrade(released, run);
      const backup = await readBackupId(run);
      await expectBothWorked(run);
      write(site.source, 'shop:a', ['30', 'aa']);
      await expectRestored(site, backup, rows);
    }));

  test('an expiry that the release left with files in the trash removes the old backup, and the new one is whole', () =>
    env.withSite(release, async (site) => {
      await site.stopWriters();
      const released = await site.startWorker('released');
      const older = await readBackupId(await site.start('backUpTables', SET));
      write(site.source, 'shop:a', ['30', 'aa']);
      const rows = describeRows(site.source, TABLES);
      const newer = await readBackupId(await site.start('backUpTables', SET));
      const record = `.temporal-hbase/backups/${older}`;
      expect(listInRoot(site, record)).not.toEqual([]);
      const cutOff = released.cutOffAt(() => listInRoot(site, '/trash/').length > 0);
      const run = await site.start('expireBackups', { ...PLACE, keep: { last: 1 } });
      await cutOff;
      await site.upgrade(released, run);
      await run.result();
      await expectBothWorked(run);
      expect([...listInRoot(site, record), ...listInRoot(site, '/trash/')]).toEqual([]);
      await expectRestored(site, newer, rows);
    }));
});
