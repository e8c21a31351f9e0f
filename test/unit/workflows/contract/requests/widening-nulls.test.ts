import { expect, test } from 'vitest';
import { parseInventory } from '../../../../../activities/inventory/load-inventory.ts';
import { parseBackupsFile } from '../../../../../client/backup/schedules/backups-file.ts';
import { REQUESTS, type RequestType } from '../../../../../workflows/contract/both/requests.ts';
import { listFields } from '../../../../support/written-input.ts';

const ID = '20261121T071500Z-k3x9';
const PLACE = { cluster: 'old', root: 'backups' };
const RESTORE = { ...PLACE, set: 'pay', tables: ['pay:*'], overwrite: true };
const COPY = { source: 'old', target: 'new', tables: ['pay:a'], intoExisting: true };
const AS = ['as', 'as.namespace', 'as.suffix'];
const SOME = { ...PLACE, tables: ['pay:a'] };
const ROWS = ['startRow', 'stopRow', 'rowPrefix', 'families'];
const RANGE = ['families', 'startRow', 'stopRow', 'from', 'to'];
const rules = (at: string) => ['daily', 'weekly', 'monthly', 'yearly', 'within'].map((rule) => `${at}.${rule}`);

/** The request with `value` at the path. */
function withValue(holder: unknown, [key, ...rest]: (string | number)[], value: unknown): unknown {
  if (key === undefined) return value;
  const changed = withValue(Object(holder)[key], rest, value);
  return Array.isArray(holder) ? holder.with(Number(key), changed) : { ...Object(holder), [key]: changed };
}

/** Tries null in every field that the request may omit. Where it is accepted, it must mean the same as an omitted field. */
function listRefused(type: RequestType, request: object): string[] {
  const kind = REQUESTS[type];
  expect(kind.parse(request)).toHaveProperty('request');
  const schema = Object(kind.toJsonSchema());
  const inCopies = listFields(schema.properties.copies?.items ?? {}).map((path) => ['copies', '0', ...path]);
  return [...listFields(schema), ...inCopies].flatMap((path) => {
    const omitted = kind.parse(JSON.parse(JSON.stringify(withValue(request, path, undefined))));
    if ('problems' in omitted) return [];
    const parsed = kind.parse(withValue(request, path, null));
    if ('problems' in parsed) return parsed.problems.map(({ field }) => field);
    expect(parsed, path.join('.')).toEqual(omitted);
    return [];
  });
}

const CASES: [string, RequestType, object, string[]][] = [
  ['in place', 'restoreTables', RESTORE, ['set', 'tags', 'tables', 'to', ...ROWS, ...AS]],
  ['without overwrite', 'restoreTables', { ...RESTORE, overwrite: false }, []],
  [
    'of one backup',
    'restoreTables',
    { ...PLACE, backup: ID, overwrite: true },
    ['backup', 'tables', 'to', ...ROWS, ...AS],
  ],
  [
    'with a suffix',
    'restoreTables',
    { ...RESTORE, as: { suffix: '_b' } },
    ['set', 'tags', 'tables', 'to', ...ROWS, 'as', 'as.suffix'],
  ],
  [
    'into another namespace',
    'restoreTables',
    { ...RESTORE, as: { namespace: 'lab' } },
    ['set', 'tags', 'tables', 'to', ...ROWS, 'as', 'as.namespace'],
  ],
  [
    'into their own namespace',
    'restoreTables',
    { ...RESTORE, as: { namespace: 'pay' } },
    ['set', 'tags', 'tables', 'to', ...ROWS, ...AS],
  ],
  ['of a range', 'restoreTables', { ...SOME, startRow: 'a', stopRow: 'b' }, ['startRow', 'stopRow', 'families']],
  ['of a prefix', 'restoreTables', { ...SOME, rowPrefix: 'a', families: ['d'] }, ['rowPrefix', 'families']],
  ['in place', 'restoreSnapshot', { cluster: 'old', set: 'pay', overwrite: true }, ['tables', 'until', ...AS]],
  ['by name', 'restoreSnapshot', { cluster: 'old', snapshots: ['s'], overwrite: true }, AS],
  ['into tables with data', 'importTables', { ...PLACE, chain: 'c', intoExisting: true }, ['upTo', 'tables', ...AS]],
  ['into a table with data', 'copyTables', COPY, ['targetTable', ...AS, ...RANGE, 'versions']],
  ['of a pattern', 'copyTables', { ...COPY, tables: ['pay:*'], allCells: true }, [...AS, ...RANGE]],
  ['under a new name', 'copyTables', { ...COPY, targetTable: 'b' }, ['targetTable', ...RANGE, 'versions']],
  ['a repair', 'compareTables', { source: 'old', target: 'new', tables: ['a'], repair: true }, ['targetTable']],
  ['a repair of a pattern', 'compareTables', { source: 'old', target: 'new', tables: ['*'], repair: true }, []],
  ['that keeps all', 'snapshotTables', { cluster: 'old', tables: ['a'] }, []],
  [
    'that expire',
    'copyBackups',
    { ...PLACE, copies: [{ root: 'cold', keep: { last: 1 } }] },
    ['set', 'backup', ...rules('copies.0.keep')],
  ],
  [
    'that move',
    'copyBackups',
    { ...PLACE, copies: [{ root: 'cold', move: true }] },
    ['set', 'backup', 'copies.0.after', 'copies.0.keep'],
  ],
];

test.each(CASES)('%s, %s: null is refused only where it would widen the request', (_, type, request, refused) => {
  expect(listRefused(type, request).toSorted()).toEqual(refused.toSorted());
});

const IN_EXAMPLES: Partial<Record<RequestType, string[]>> = {
  expireBackups: ['set', 'takenOf', 'copiesOf', 'dryRun', 'keep.last', ...rules('keep')],
  archiveWals: ['window'],
  keepBackup: ['reason'],
  cleanRun: ['dryRun', 'kept'],
  snapshotTables: ['keep.within'],
};

test.each(Object.keys(REQUESTS) as RequestType[])('%s example: null is refused only if it widens the scope', (type) => {
  expect(listRefused(type, REQUESTS[type].example).toSorted()).toEqual((IN_EXAMPLES[type] ?? []).toSorted());
});

test('a template with unset variables is refused with every problem at once, and what each null would do', () => {
  const parsed = REQUESTS.restoreTables.parse({ ...RESTORE, root: 7, tables: null, as: { suffix: null } });
  expect(parsed).toMatchObject({
    problems: [
      { field: 'root' },
      { field: 'tables', message: 'is null, which would overwrite all tables; give a value, or omit the field' },
      { field: 'as.suffix', message: expect.stringContaining('under their own names') },
    ],
  });
});

test.each([[7], ['text'], [[null]], [[{ keep: 1, move: true }]], [{}]])(
  'a field `copies` of the wrong type is refused: %j',
  (copies) => {
    expect(REQUESTS.copyBackups.parse({ ...PLACE, set: null, copies })).toHaveProperty('problems');
  },
);

const CLUSTERS = `clusters:
  old: &old
    ssh: { host: gw, user: ops, useAgent: true }
    protected:
    site:
  new: { <<: *old, protected: false }
storageRoots:
  vault: { uri: 'hdfs://ns/vault', lockedFor: ~, auditFor: ~ }
`;

test('the clusters file refuses a protection without a value, and names its line', () => {
  expect(() => parseInventory('c.yaml', CLUSTERS)).toThrow(
    /has 2 problems:\n {2}c.yaml:4:\d+: clusters.old.protected is null.*\n {2}c.yaml:8:\d+: storageRoots.vault.lockedFor is null/,
  );
});

const BACKUPS = `sets:
  pay:
    cluster: old
    tables: ['pay:*']
    root: backups
    schedule: { every: 1d }
    owner:
    keep: { last: 1, monthly: null, timezone: null }
    copies:
      - { root: cold, after: null, keep: { last: 1, yearly: null } }
      - { root: far, after: null, move: true }
`;

test('the backups file refuses a retention rule without a value, and names its line', () => {
  const lines = [':8:.*keep.monthly is null', ':10:.*copies.0.keep.yearly is null', ':11:.*copies.1.after is null'];
  expect(() => parseBackupsFile(BACKUPS, { file: 'b.yaml', nowMs: 0 })).toThrow(
    new RegExp(`has 3 problems:${lines.map((line) => `\\n.*${line}.*`).join('')}`),
  );
});
