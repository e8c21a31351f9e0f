import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { listTestFiles, type Project } from './scripts/testing/suites.ts';

type Options = NonNullable<TestProjectInlineConfiguration['test']> & { testTimeout: number };

const files = listTestFiles();

/** Tests run in child processes, because the native parts of Temporal's SDK do not survive worker threads. */
const defineProject = (name: string, options: Options): TestProjectInlineConfiguration => ({
  test: {
    name,
    include: files.filter(({ project }) => project === name).map(({ path }) => path),
    pool: 'forks',
    env: {},
    hookTimeout: options.testTimeout,
    setupFiles: ['test/support/tell-on-failure.ts'],
    ...options,
  },
});

const WITH_BUNDLE = { globalSetup: 'test/workflows/global-setup.ts', maxConcurrency: 4 };
const WITH_CLUSTERS = { testTimeout: 1_800_000, fileParallelism: false, globalSetup: 'test/e2e/global-setup.ts' };

const PROJECTS: Record<Project, Options> = {
  unit: { testTimeout: 30_000, isolate: false },
  replay: { testTimeout: 120_000 },
  ssh: { testTimeout: 120_000, globalSetup: 'test/ssh/global-setup.ts' },
  agent: { testTimeout: 600_000 },
  workflows: { ...WITH_BUNDLE, testTimeout: 180_000 },
  // Beside real clusters, this project only gets the processor time that they leave.
  schedules: { testTimeout: 1_800_000 },
  package: { testTimeout: 600_000, fileParallelism: false },
  e2e: WITH_CLUSTERS,
  'e2e-own': { ...WITH_CLUSTERS, globalSetup: WITH_BUNDLE.globalSetup },
  'e2e-s3': { ...WITH_CLUSTERS, env: { SANDBOX_BACKUP_ROOT: 'backups-on-s3' } },
  'e2e-azure': {
    ...WITH_CLUSTERS,
    // Hadoop 2 has no client that reaches the emulator by `abfs://`.
    env: { SANDBOX_PAIR: '2.6.1:2.6.1', SANDBOX_STORAGE: 'azure', SANDBOX_BACKUP_ROOT: 'backups-on-abfs' },
  },
};

export default defineConfig({
  test: {
    maxWorkers: 2,
    projects: [
      ...Object.entries(PROJECTS).map(([name, options]) => defineProject(name, options)),
      // Only `npm run record-histories` runs this project.
      defineProject('record-histories', {
        ...WITH_BUNDLE,
        include: ['test/replay/record-histories.ts'],
        testTimeout: 300_000,
      }),
    ],
  },
});
