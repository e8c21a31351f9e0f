/** Maps source files to the extra tests that CI runs when they change. `npm test` and the demo run for every change. */
import { CODE_SELECTION, selectFiles } from './suites.ts';

export interface CiSet {
  name: string;
  /** `a/` is a folder with all below it, `a/*` the files directly in it, and anything else one file. */
  sources: string[];
  /** Names below test/e2e, or whole paths. The `first` files of all changed sets are chosen before the `more` files of any. */
  first: string[];
  more: string[];
}

const below = (folder: string, names: string[]): string[] => names.map((name) => `${folder}/${name}`);

const ofProduct = (product: string): string[] =>
  ['activities', 'activities/steps', 'workflows', 'workflows/contract'].map((layer) => `${layer}/${product}/`);

const SEEDS = 'test/schedules/properties-more.test.ts';
const TARBALL = 'test/package/tarball.test.ts';
const AGENT_FILES = selectFiles({ agent: ['test/**'] })
  .map(({ path }) => path)
  .filter((path) => !CODE_SELECTION.agent?.includes(path));

/** The most important come first: what stops or loses writes, then what loses backups. A source may be in several sets. */
export const CI_SETS: readonly CiSet[] = [
  {
    name: 'cutover',
    sources: [
      ...below('activities', ['fences/', 'hbase/fence-verbs.ts']),
      ...below('activities/hbase/agent', ['fences.rb', 'guard.rb', 'marks.rb']),
      ...below('activities/migration', [
        'draining/',
        'failover/',
        'fencing/',
        'forecast/',
        'moved/',
        'target-writes/',
        'way-back/',
      ]),
      ...below('activities/steps/migration', ['cutover/', 'failover/', 'moved/', 'way-back/']),
      ...below('workflows/flow/migration', ['cutover/', 'failover/', 'reset/', 'undo/', 'way-back/']),
      ...below('workflows/migration', ['cut-over.ts', 'fail-over.ts', 'keep-way-back.ts', 'lift-fence.ts']),
      'workflows/flow/urgent-queue.ts',
      'worker/urgent-workers.ts',
    ],
    first: ['faults/dead-orchestrator', 'way-back/rollback', SEEDS, 'test/workflows/migration/gate.test.ts'],
    more: [
      'faults/by-the-manual',
      'way-back/failback-failsafes',
      'migrate/application-fence',
      'profiles/cdh5',
      'migrate/standing-replication',
      'profiles/secure-ha',
    ],
  },
  {
    name: 'hold',
    sources: [
      ...below('activities', ['hbase/agent/hold/', 'migration/hold/', 'steps/migration/hold/']),
      'workflows/flow/migration/hold/',
    ],
    first: ['hold/three-servers', 'test/schedules/hold.test.ts', 'test/schedules/standing-redirect.test.ts'],
    more: ['hold/differential', 'hold/one-view', 'hold/coprocessor', 'hold/kerberos'],
  },
  {
    name: 'migration',
    sources: [
      ...below('activities', ['copiers/', 'copying/', 'facts/', 'other-peers/']),
      ...below('activities/migration', ['estate/', 'planning/', 'preflight/']),
      ...below('activities/steps/migration', ['copy/', 'estate/', 'plan/', 'run/']),
      ...below('workflows/flow/migration', ['*', 'copy/', 'prepare/', 'requests/', 'status/']),
      ...below('workflows', ['contract/migration/', 'migration/*']),
    ],
    first: [SEEDS, 'migrate/by-bucket'],
    more: ['migrate/changing-tables', 'migrate/changed-since-plan', 'shells/printed-lines'],
  },
  {
    name: 'backup',
    sources: [
      ...ofProduct('backup'),
      ...below('activities', ['restoring/', 'steps/restore/', 'steps/snapshot/']),
      ...below('client', ['backup/', 'commands/backup/']),
      'workflows/flow/backup/',
    ],
    first: ['backup/in-bucket', 'lives/fixed-seeds'],
    more: ['backup/export-import', 'backup/restore-over-changes'],
  },
  {
    name: 'agent',
    sources: below('activities', ['hbase/', 'jobs/', 'ssh/']),
    first: [...AGENT_FILES, 'jobs/shared-runner'],
    more: [TARBALL, 'hbase/pair', 'profiles/cdh5'],
  },
  {
    name: 'command line',
    sources: [
      ...below('activities', ['inventory/', 'steps/clusters/']),
      ...below('client', ['*', 'commands/*', 'commands/migration/', 'migration/', 'runs/', 'temporal/']),
      'workflows/contract/requests/',
    ],
    first: ['cli/look', TARBALL],
    more: ['cli/bad-input'],
  },
  {
    name: 'sandbox',
    sources: below('sandbox', ['*', 'hbase/', 'host/', 'ssh/', 'storage/', 'temporal/', 'writer/']),
    first: ['sandbox/writer'],
    more: ['sandbox/sandbox'],
  },
  {
    name: 'compare',
    sources: [
      ...below('activities', ['comparing/', 'migration/proof/', 'hbase/agent/mappers/']),
      ...below('activities/steps', ['compare/', 'migration/compare/']),
      ...below('workflows', ['contract/comparing/', 'flow/migration/verify/']),
    ],
    first: [SEEDS, 'migrate/touched-rows'],
    more: [
      'busy/summed-table',
      'busy/everyday-events',
      'busy/late-server',
      'busy/beyond-one-gateway',
      'migrate/changed-files',
      'files/planted-faults',
    ],
  },
  {
    name: 'replication',
    sources: [
      ...below('activities', ['migration/run-watch/', 'replication/', 'steps/migration/replication/']),
      ...below('workflows/flow/migration', ['monitor/', 'peers/', 'standing/']),
    ],
    first: [SEEDS, 'migrate/standing-replication'],
    more: ['faults/slow-target'],
  },
  {
    name: 'runs',
    sources: [
      ...below('activities', ['*', 'names/', 'run-record/', 'settling/', 'step/', 'steps/run/']),
      ...below('workflows', ['*', 'contract/*', 'contract/both/', 'flow/*', 'flow/steps/']),
    ],
    first: [SEEDS, 'faults/reset-past-mark'],
    more: ['faults/dead-storage'],
  },
  {
    name: 'kept things',
    sources: ['activities/kept/', 'workflows/contract/kept.ts'],
    first: ['advice/kept-things'],
    more: ['backup/merged-regions'],
  },
  {
    name: 'worker',
    sources: ['worker/', 'package.json', 'package-lock.json'],
    first: [TARBALL, 'package/foreign-worker'],
    more: ['service/two-workers'],
  },
  {
    name: 'Kerberos',
    sources: ['activities/hbase/agent/login.rb', 'activities/ssh/kerberos-login.ts', 'sandbox/kerberos/'],
    first: ['profiles/secure-ha'],
    more: [],
  },
  {
    name: 'snapshots',
    sources: [...ofProduct('local-snapshots'), ...below('client', ['commands/local-snapshots/', 'local-snapshots/'])],
    first: ['local-snapshots/rollback', 'lives/fixed-seeds'],
    more: [],
  },
  {
    name: 'CopyTable',
    sources: [...ofProduct('table-copy'), 'client/commands/table-copy/', 'workflows/flow/table-copy/'],
    first: ['table-copy/copy-tables'],
    more: [],
  },
  {
    name: 'root directories',
    sources: [...ofProduct('root-copy'), 'client/commands/root-copy/'],
    first: ['root-copy/copy-root'],
    more: [],
  },
  {
    name: 'first steps',
    sources: below('client', ['init/', 'serve/']),
    first: ['package/first-ten-minutes'],
    more: ['service/serve'],
  },
  { name: 'overview page', sources: ['client/overview/'], first: ['ui/overview-page'], more: [] },
  { name: 'two data centres', sources: ['sandbox/network/'], first: ['profiles/hosts'], more: [] },
  {
    name: 'needs no cluster file',
    sources: [
      // Alerts reach no cluster.
      ...below('activities', ['alerts/', 'steps/alerts/']),
      // CI always runs the demo, and unit tests cover what is printed.
      ...below('client', ['demo/', 'render/', 'terminal/']),
    ],
    first: [],
    more: [],
  },
];

export const toTestPath = (name: string): string => (name.startsWith('test/') ? name : `test/e2e/${name}.test.ts`);

export function isInSource(path: string, source: string): boolean {
  if (source.endsWith('/')) return path.startsWith(source);
  if (source.endsWith('/*')) return path.slice(0, path.lastIndexOf('/')) === source.slice(0, -2);
  return path === source;
}
