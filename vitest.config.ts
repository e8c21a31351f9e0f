import { configDefaults, defineConfig } from 'vitest/config';

/** One project per layer of tests (CONTRIBUTING). Forks: the SDK's native parts do not survive worker threads. */
const layer = (
  name: string,
  include: string[],
  options: {
    testTimeout: number;
    serial?: boolean;
    globalSetup?: string;
    maxConcurrency?: number;
    env?: Record<string, string>;
  },
) => ({
  test: {
    name,
    include,
    exclude: [...configDefaults.exclude, 'dist/**', ...(name === 'e2e' ? MATRIX : [])],
    pool: 'forks' as const,
    testTimeout: options.testTimeout,
    hookTimeout: options.testTimeout,
    fileParallelism: !options.serial,
    env: options.env ?? {},
    setupFiles: ['test/support/tell-on-failure.ts'],
    ...(options.globalSetup === undefined ? {} : { globalSetup: options.globalSetup }),
    ...(options.maxConcurrency === undefined ? {} : { maxConcurrency: options.maxConcurrency }),
  },
});

/** Beyond the time budget: `npm run matrix`, before a release and after a change to what they are about. */
const MATRIX = [
  'test/e2e/sandbox/hbase-cluster.test.ts',
  'test/e2e/root-copy/copy-root.test.ts',
  'test/e2e/sandbox/install-temporal.test.ts',
  'test/e2e/sandbox/sandbox.test.ts',
  'test/e2e/migrate/beside-other-peers.test.ts',
  'test/e2e/migrate/beside-other-peers-1.7.test.ts',
  'test/e2e/faults/killed-backup.test.ts',
  'test/e2e/faults/dead-server-in-backup.test.ts',
  'test/e2e/faults/reset-past-mark.test.ts',
  'test/e2e/faults/lost-gateway.test.ts',
  'test/e2e/migrate/on-yarn.test.ts',
  'test/e2e/migrate/compare-on-yarn.test.ts',
  'test/e2e/migrate/from-1.4.test.ts',
  'test/e2e/migrate/from-1.7.test.ts',
  'test/e2e/migrate/from-2.5.test.ts',
  'test/e2e/migrate/from-2.6.test.ts',
  'test/e2e/migrate/one-nameservice.test.ts',
  'test/e2e/migrate/with-kerberos.test.ts',
  'test/e2e/migrate/two-realms.test.ts',
  'test/e2e/migrate/kerberos-from-1.7.test.ts',
  'test/e2e/migrate/region-server-groups.test.ts',
  'test/e2e/migrate/with-permissions.test.ts',
  'test/e2e/rights/least-rights.test.ts',
  'test/e2e/backup/locked-root.test.ts',
  'test/e2e/migrate/encrypted-tables.test.ts',
  'test/e2e/migrate/phoenix.test.ts',
  'test/e2e/migrate/unreadable-wal.test.ts',
  'test/e2e/migrate/unusual-tables.test.ts',
  'test/e2e/migrate/touched-rows.test.ts',
  'test/e2e/migrate/replicated-bulk-load.test.ts',
  'test/e2e/backup/adopt.test.ts',
  'test/e2e/backup/protected-root.test.ts',
  'test/e2e/faults/dead-storage.test.ts',
  'test/e2e/faults/refusing-storage.test.ts',
  'test/e2e/backup/second-copies.test.ts',
  'test/e2e/backup/lost-blocks.test.ts',
  'test/e2e/backup/archive-on-yarn.test.ts',
  'test/e2e/backup/shared-file-system.test.ts',
  'test/e2e/backup/lease-races.test.ts',
  'test/e2e/migrate/by-bucket.test.ts',
  'test/e2e/migrate/standing-replication.test.ts',
  'test/e2e/table-copy/copy-tables.test.ts',
  'test/e2e/hbase/line-1.4.test.ts',
  'test/e2e/hbase/line-1.7.test.ts',
  'test/e2e/hbase/refusal-classes.test.ts',
  'test/e2e/hbase/queued-fence.test.ts',
  'test/e2e/hbase/range-digests.test.ts',
  'test/e2e/ui/create-schedule.test.ts',
];

/** Tests of backups that `npm run matrix` runs again with a backup root in a bucket. */
const IN_BUCKET = [
  'test/e2e/backup/backup-restore.test.ts',
  'test/e2e/backup/export-import.test.ts',
  'test/e2e/backup/point-in-time.test.ts',
];

/** Tests of each bucket that the sandbox has. With S3 they belong to `e2e` and `matrix`. */
const OF_BUCKETS = [
  'test/e2e/backup/in-bucket.test.ts',
  'test/e2e/backup/unusable-root.test.ts',
  'test/e2e/backup/lease-races.test.ts',
  'test/e2e/migrate/by-bucket.test.ts',
];

export default defineConfig({
  test: {
    maxWorkers: 2,
    projects: [
      layer('unit', ['test/unit/**/*.test.ts', 'test/model/**/*.test.ts', 'test/types/**/*.test.ts'], {
        testTimeout: 30_000,
      }),
      layer('workflows', ['test/workflows/**/*.test.ts'], {
        testTimeout: 180_000,
        globalSetup: 'test/workflows/global-setup.ts',
        maxConcurrency: 4,
      }),
      // Beside the real clusters it gets what they leave of the machine.
      layer('schedules', ['test/schedules/**/*.test.ts'], { testTimeout: 1_800_000 }),
      layer('replay', ['test/replay/**/*.test.ts'], { testTimeout: 120_000 }),
      // `npm run record-histories` alone.
      layer('record-histories', ['test/replay/record-histories.ts'], {
        testTimeout: 300_000,
        globalSetup: 'test/workflows/global-setup.ts',
        maxConcurrency: 4,
      }),
      layer('ssh', ['test/ssh/**/*.test.ts'], {
        testTimeout: 120_000,
        globalSetup: 'test/ssh/global-setup.ts',
      }),
      layer('agent', ['test/agent/**/*.test.ts'], { testTimeout: 600_000 }),
      layer('package', ['test/package/**/*.test.ts'], { testTimeout: 600_000, serial: true }),
      layer('e2e', ['test/e2e/**/*.test.ts'], {
        testTimeout: 900_000,
        serial: true,
        globalSetup: 'test/e2e/global-setup.ts',
      }),
      layer('matrix', MATRIX, { testTimeout: 900_000, serial: true, globalSetup: 'test/e2e/global-setup.ts' }),
      layer('storages', [...IN_BUCKET, 'test/e2e/faults/killed-backup.test.ts'], {
        testTimeout: 900_000,
        serial: true,
        globalSetup: 'test/e2e/global-setup.ts',
        env: { SANDBOX_BACKUP_ROOT: 'backups-on-s3' },
      }),
      layer('storages-azure', [...IN_BUCKET, ...OF_BUCKETS], {
        testTimeout: 900_000,
        serial: true,
        globalSetup: 'test/e2e/global-setup.ts',
        // Hadoop 2 has no client that reaches the emulator by `abfs://`.
        env: { SANDBOX_PAIR: '2.6.1:2.6.1', SANDBOX_STORAGE: 'azure', SANDBOX_BACKUP_ROOT: 'backups-on-abfs' },
      }),
    ],
  },
});
