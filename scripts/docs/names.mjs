import { globSync, readFileSync } from 'node:fs';
import { FAILURES } from '../../workflows/contract/failures.ts';
import { MESSAGES } from '../../workflows/contract/migration/messages.ts';
import { STATUS_QUERY, WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';

const HEAD = `# Names that never change

<!-- Generated from workflows/contract by scripts/generate-docs.mjs. Do not edit. -->

Scripts and programs can rely on every name on this page. New ones are added; none is renamed or removed within a major version.
Texts for people, such as messages, can change at any time: compare codes instead.

Elsewhere: [failure codes](troubleshooting.md), [codes of findings](preflight.md), [metrics](alerts.md), [fields of the
clusters file](inventory.md).
`;

/** What `--json` prints of each, as its type. */
const DOCUMENTS = {
  'check, one of each cluster': 'ClusterReport',
  'plan, and replicate --plan': 'PlanReport',
  'status, and migrate at its end': "MigrationReport, Pick<StatusView, 'progress' | 'pending'>",
  'leaks, one of each run': 'RunOverview',
  clean: 'CleanReport',
  compare: 'CompareReport',
  'backup follow and snapshot follow, while they run': 'OperationStatus',
  'backup … --plan, snapshot … --plan': 'OperationPreview',
  'backup now': 'BackupReport',
  'backup restore': 'RestoreReport',
  'backup drill': 'DrillReport',
  'backup expire': 'ExpiryReport',
  'backup export': 'ExportReport',
  'backup import': 'ImportReport',
  'backup list': 'CatalogueSummary',
  'backup show': 'BackupDetails',
  'backup verify': 'BackupAudit',
  'backup audit': "Omit<AuditPage, 'next'>",
  'backup status, one of each set': 'SetStatus',
  'snapshot take': 'SnapshotReport',
  'snapshot restore': 'SnapshotRestoreReport',
  'snapshot list, one of each': 'ListedSnapshot',
  'snapshot remove': 'RemovedSnapshots',
  'any failure, as `error`': 'ReportedFailure',
};

export function formatNames() {
  const shapes = readShapes();
  const rows = Object.entries(DOCUMENTS).map(
    ([command, shape]) => `| ${command} | ${quote(listKeys(shape, shapes))} |`,
  );
  const exits = [...new Set(Object.values(FAILURES).map(({ exit }) => exit))].toSorted((a, b) => a - b);
  return `${[
    HEAD,
    '## Workflow types, with their messages\n',
    `${quote(Object.keys(WORKFLOW_TYPES))}.\n`,
    `All that last answer the query \`${STATUS_QUERY}\`. A migration and a standing replication take these messages, each as an update and as a signal:`,
    `${quote(Object.keys(MESSAGES))}.\n`,
    '## Exit codes\n',
    `0, 1, ${exits.join(', ')}, 130, 143: [what each means](troubleshooting.md#exit-codes-of-the-command-line).\n`,
    '## Keys of the JSON output\n',
    '| document of | keys |\n| --- | --- |',
    ...rows,
    '| a run that Ctrl-C or SIGTERM left | `workflowId`, `left` |',
  ].join('\n')}\n`;
}

const quote = (names) => names.map((name) => `\`${name}\``).join(', ');

/** The interfaces of the contract as text: what they extend, and their own keys. */
function readShapes() {
  const text = globSync(['workflows/contract/**/*.ts', 'client/temporal/reported-failure.ts'], {
    cwd: new URL('../..', import.meta.url),
  })
    .map((file) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8'))
    .join('\n');
  const interfaces = text.matchAll(/^export interface (\w+)(?: extends ([^{]+?))? \{\n(.*?)^\}/gms);
  const schemas = text.matchAll(/^(?:export )?const (\w+) = z\.looseObject\(\{\n(.*?)^\}\)/gms);
  return new Map([
    ...[...interfaces].map(([, name, parents = '', body]) => [name, { parents, keys: listOwn(body) }]),
    // `drillResult` defines the type `DrillResult`.
    ...[...schemas].map(([, name, body]) => [
      name[0].toUpperCase() + name.slice(1),
      { parents: '', keys: listOwn(body) },
    ]),
  ]);
}

const listOwn = (body) => [...body.matchAll(/^ {2}(?:readonly )?(\w+)(?:\??:|,$)/gm)].map(([, key]) => key);

/** Of one type, or of several with a comma in between, as they stand behind `extends`. */
function listKeys(types, shapes) {
  const parts = types.matchAll(/(Omit|Pick)<\s*(\w+),([^>]+)>|(\w+)/g);
  const keys = [...parts].flatMap(([, how, whole, names = '', plain]) => {
    const named = [...names.matchAll(/'(\w+)'/g)].map(([, key]) => key);
    if (how === 'Pick') return named;
    const shape = shapes.get(whole ?? plain);
    if (shape === undefined) throw new Error(`The contract has no type ${whole ?? plain}.`);
    return [...listKeys(shape.parents, shapes), ...shape.keys].filter((key) => !named.includes(key));
  });
  return [...new Set(keys)];
}
