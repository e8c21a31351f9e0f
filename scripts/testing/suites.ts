/** Which test files exist, which servers or clusters each needs, and which of them `npm test` selects. */
import { globSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** The projects of vitest.config.ts. The files of one project share its set-up, such as one pair of clusters. */
export type Project =
  | 'unit'
  | 'replay'
  | 'ssh'
  | 'agent'
  | 'workflows'
  | 'schedules'
  | 'package'
  | 'e2e'
  | 'e2e-own'
  | 'e2e-s3'
  | 'e2e-azure';

/** One file in one project. The tests of backups run in three projects, each with another storage. */
export interface TestFile {
  project: Project;
  path: string;
}

export interface Suite {
  name: string;
  project: Project;
  /** A file belongs to the first suite of its project that matches it. */
  patterns: string[];
  /** The assumed duration of a file that has no result yet. */
  guessSeconds: number;
}

const e2e = (...names: string[]): string[] => names.map((name) => `test/e2e/${name}.test.ts`);

const BACKUPS_IN_BUCKET = e2e('backup/{backup-restore,export-import,point-in-time}');

/** These files start clusters of their own, or need none, so the shared pair is not started for them. */
const OWN_SANDBOX: Record<string, string[]> = {
  'hbase-1': e2e('hbase/line-*', 'migrate/{from-1.*,beside-other-peers-1.7}'),
  'hbase-2': e2e('migrate/{from-2.*,unusual-*-2.6}', 'hbase/{refusal-classes,late-snapshot}'),
  shells: e2e('shells/*'),
  yarn: e2e('migrate/{on-yarn,compare-on-yarn}', 'backup/*-on-yarn', 'files/busy-table'),
  kerberos: e2e('migrate/{with-kerberos,two-realms,kerberos-from-1.7}'),
  cdh5: e2e('profiles/cdh5'),
  cdh6: e2e('profiles/cdh6*'),
  emr: e2e('profiles/emr'),
  bucket: e2e('profiles/bucket*'),
  stores: e2e('stores/*'),
  'large-backup': e2e('backup/large-in-bucket'),
  bound: e2e('bound/*'),
  hold: e2e('hold/*'),
  busy: e2e('busy/*'),
  estate: e2e('estate/*'),
  'secure-ha': e2e('profiles/secure-ha'),
  hosts: e2e('profiles/hosts*'),
  failover: e2e('way-back/failover'),
  kills: e2e('kills/*'),
  permissions: e2e('migrate/{changed-since-plan,late-changes,with-permissions,what-the-target-lacks}', 'rights/*'),
  phoenix: e2e('migrate/phoenix'),
  'lost-servers': e2e(
    'faults/{crash-after-restore,dead-orchestrator,dead-server-in-backup,lost-gateway,rolling-restart,slow-rolls}',
  ),
  'slow-target': e2e('faults/slow-target'),
  'other-settings': e2e(
    'migrate/{beside-other-peers,locality,moving-regions,one-nameservice,region-server-groups}',
    'backup/archived-order',
  ),
  'other-people': e2e('others/*'),
  'bulk-load': e2e('migrate/replicated-bulk-load'),
  tables: e2e('migrate/{everyday-tables,mob-tables}'),
  advice: e2e('advice/follow-cluster-fixes'),
  installs: e2e('package/{demo,first-ten-minutes,installed-migration,pages,tutorial}'),
  upgrade: e2e('upgrade/*'),
  service: e2e('service/*'),
  sandbox: e2e(
    'sandbox/{hbase-cluster,install-temporal,only-replica,sandbox,temporal}',
    'ui/{backup-page,find-runs,overview-page}',
  ),
};

const SHARED_PAIR: Record<string, string[]> = {
  core: e2e('core/*'),
  'hbase-calls': e2e('hbase/*', 'jobs/*'),
  migrate: e2e('migrate/*'),
  backup: e2e('backup/*'),
  faults: e2e('faults/*'),
  'other-commands': e2e('**/*'),
};

const toSuites = (project: Project, groups: Record<string, string[]>, guessSeconds: number): Suite[] =>
  Object.entries(groups).map(([name, patterns]) => ({ name, project, patterns, guessSeconds }));

const toLayer = (project: Project, guessSeconds: number): Suite => ({
  name: project,
  project,
  patterns: [`test/${project}/**/*.test.ts`],
  guessSeconds,
});

/** The cheapest come first. */
export const SUITES: readonly Suite[] = [
  { ...toLayer('unit', 1), patterns: ['test/{unit,model,types}/**/*.test.ts'] },
  toLayer('replay', 30),
  toLayer('ssh', 20),
  toLayer('agent', 30),
  toLayer('workflows', 30),
  toLayer('schedules', 90),
  toLayer('package', 120),
  ...toSuites('e2e', SHARED_PAIR, 180),
  ...toSuites('e2e-own', OWN_SANDBOX, 300),
  ...toSuites('e2e-s3', { s3: [...BACKUPS_IN_BUCKET, ...e2e('faults/killed-backup')] }, 300),
  ...toSuites(
    'e2e-azure',
    { azure: [...BACKUPS_IN_BUCKET, ...e2e('backup/{in-bucket,unusable-root,lease-races}', 'migrate/by-bucket')] },
    300,
  ),
];

/** What `npm test` runs beside the static checks and `CODE_SELECTION`. These tests mostly wait for a server. */
export const SERVER_SELECTION: Partial<Record<Project, string[]>> = {
  ssh: ['test/**'],
  workflows: ['test/workflows/{bundle,small-workflows}.test.ts'],
};

/** What `npm test` runs after the static checks: these tests keep both cores busy. */
export const CODE_SELECTION: Partial<Record<Project, string[]>> = {
  unit: ['test/**'],
  replay: ['test/**'],
  agent: ['test/agent/jars.test.ts', 'test/agent/same-as-model.test.ts', 'test/agent/real-regions/histories.test.ts'],
};

/** What `npm test` runs on one real pair of clusters. */
export const PAIR_SELECTION: Partial<Record<Project, string[]>> = { e2e: e2e('core/*') };

/** The seeded simulations that `npm test` runs at low priority during the tests on real clusters. */
export const SEED_SELECTION: Partial<Record<Project, string[]>> = {
  schedules: ['test/schedules/{properties-few,upgrade-quick}.test.ts'],
};

export interface SuiteFile extends TestFile {
  suite: Suite;
}

/** Every test file of the repository, in the order of the suites. */
export function listTestFiles(): SuiteFile[] {
  const ownSandbox = new Set(findFiles(Object.values(OWN_SANDBOX).flat()));
  const files = new Map<string, SuiteFile>();
  for (const suite of SUITES) {
    for (const path of findFiles(suite.patterns)) {
      const file = { project: suite.project, path, suite };
      if (suite.project === 'e2e' && ownSandbox.has(path)) continue;
      if (!files.has(toKey(file))) files.set(toKey(file), file);
    }
  }
  return [...files.values()];
}

/** @throws Error if a pattern matches no test, so that a renamed file cannot drop out of a selection unnoticed. */
export function selectFiles(selection: Partial<Record<Project, string[]>>): SuiteFile[] {
  const all = listTestFiles();
  const selected = Object.entries(selection).flatMap(([project, patterns]) =>
    patterns.flatMap((pattern) => {
      const paths = new Set(findFiles([pattern]));
      const files = all.filter((file) => file.project === project && paths.has(file.path));
      if (files.length === 0) throw new Error(`No test of the project ${project} matches ${pattern}.`);
      return files;
    }),
  );
  return [...new Set(selected)];
}

export const toKey = ({ project, path }: TestFile): string => `${project} ${path}`;

export const sharesPair = (project: Project): boolean => needsClusters(project) && project !== 'e2e-own';

export const needsClusters = (project: Project): boolean => project.startsWith('e2e');

const findFiles = (patterns: string[]): string[] => globSync(patterns, { cwd: ROOT }).toSorted();
