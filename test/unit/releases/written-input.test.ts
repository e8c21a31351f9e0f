import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { digestOf } from '../../../activities/digest.ts';
import { parseInventory } from '../../../activities/inventory/load-inventory.ts';
import { parseBackupsFile } from '../../../client/backup/schedules/backups-file.ts';
import { toDesiredSchedules } from '../../../client/backup/schedules/desired-schedules.ts';
import { REQUESTS } from '../../../workflows/contract/both/requests.ts';
import { checkOutRelease } from '../../support/releases.ts';
import { BACKUPS, changed, CLUSTERS, listFields } from '../../support/written-input.ts';

const released = checkOutRelease('0.2.0');
const old = {
  ...(await import(`${released}/activities/inventory/load-inventory.ts`)),
  ...(await import(`${released}/client/backup/schedules/backups-file.ts`)),
  ...(await import(`${released}/client/backup/schedules/desired-schedules.ts`)),
  ...(await import(`${released}/workflows/contract/both/requests.ts`)),
};
const first = await import(`${checkOutRelease('0.1.0')}/activities/inventory/load-inventory.ts`);
const surroundings = { file: '/etc/backups.yaml', nowMs: Date.UTC(2026, 10, 20) };

/** Today's reader gives the released one's result wherever that has one. Only such inputs count as a run. */
async function expectSameResults<Input>(
  inputs: fc.Arbitrary<Input>,
  readers: Record<'before' | 'now', (input: Input) => unknown>,
  examples: [Input][] = [],
) {
  const property = fc.property(inputs, (input) => {
    const [before, now] = [readers.before, readers.now].map((read) => {
      try {
        return { result: read(input) };
      } catch (error) {
        return { error };
      }
    });
    fc.pre(before?.result !== undefined);
    expect(now).toEqual(before);
  });
  await fc.assert(property, { numRuns: 50, examples });
}

const toTexts = (sample: object) =>
  fc
    .record({
      value: changed(sample),
      collectionStyle: fc.constantFrom('block' as const, 'flow' as const),
      defaultStringType: fc.constantFrom('PLAIN' as const, 'QUOTE_SINGLE' as const, 'BLOCK_LITERAL' as const),
      start: fc.constantFrom('', '\uFEFF', '---\n', '# a comment\n'),
      lineEnd: fc.constantFrom('\n', '\r\n'),
    })
    .map(({ value, start, lineEnd, ...style }) => (start + stringify(value, style)).replaceAll('\n', lineEnd));

test('a clusters file that 0.2.0 accepted still has the same meaning', async () => {
  await expectSameResults(toTexts(CLUSTERS), {
    before: (text) => old.parseInventory('/etc/clusters.yaml', text),
    now: (text) => parseInventory('/etc/clusters.yaml', text),
  });
});

/**
 * Takes back two intended changes. Today's archive hands the settings of its set to the backup that it starts after a break, and a
 * set that names no number of mappers leaves that number to the run.
 */
function asReleased(schedule) {
  const { base, copy } = schedule.shape.input;
  if (base === undefined && (copy === undefined || copy.mappers !== undefined)) return schedule;
  const input = { ...schedule.shape.input, base: undefined, copy: copy && { mappers: 4, ...copy } };
  const shape = { ...schedule.shape, input };
  return { ...schedule, shape, digest: digestOf(shape) };
}

test('a backups file that 0.2.0 accepted gives the same schedules, with the same digests', async () => {
  const withoutMappers = stringify({ sets: { nightly: { ...BACKUPS.sets.nightly, copy: { parallelTables: 2 } } } });
  await expectSameResults(
    toTexts(BACKUPS),
    {
      before: (text) => old.toDesiredSchedules(old.parseBackupsFile(text, surroundings), { taskQueue: 'q' }),
      now: (text) => toDesiredSchedules(parseBackupsFile(text, surroundings), { taskQueue: 'q' }).map(asReleased),
    },
    [[withoutMappers]],
  );
});

test('YAML anchors and merge keys mean what they meant in 0.2.0', () => {
  const text = `sets:
  a: &a { cluster: old, root: backups, tables: &tables [t, u], schedule: &daily { cron: '0 3 * * *' }, owner: ann }
  b: &b { <<: *a, owner: !!str 7, tags: { &team team: web } }
  c: { owner: cy, <<: [*b, *a], tags: { *team : db } }
  d: { <<: *a, <<: *b, tables: &tables [v], schedule: { <<: *daily, timezone: Asia/Tokyo } }
  e: { <<: *b, tables: *tables }
`;
  expect(parseBackupsFile(text, surroundings)).toEqual(old.parseBackupsFile(text, surroundings));
});

test('the inputs that 0.2.0 stored in schedules parse to the same requests', () => {
  const schedules = old.toDesiredSchedules(old.parseBackupsFile(stringify(BACKUPS), surroundings), { taskQueue: 'q' });
  expect(schedules).toHaveLength(6);
  for (const { shape } of schedules) {
    const [type, input] = [shape.workflowType as keyof typeof REQUESTS, JSON.parse(JSON.stringify(shape.input))];
    expect(REQUESTS[type].parse(input)).toEqual({ request: old.REQUESTS[type].parse(input).request });
  }
});

/** The one intended change: a migration or a replication now compares large tables by their files. */
const withNewDefault = (request) =>
  request?.verify?.fullInsideFenceCells === undefined
    ? request
    : { ...request, verify: { ...request.verify, by: 'auto' } };

test.each(Object.keys(old.REQUESTS) as (keyof typeof REQUESTS)[])(
  "%s: 0.2.0's inputs parse as before",
  async (type) => {
    const kind = old.REQUESTS[type];
    await expectSameResults(changed(kind.example, listFields(kind.toJsonSchema())), {
      before: (input) => withNewDefault(kind.parse(input).request),
      now: (input) => (REQUESTS[type].parse(input) as { request?: unknown }).request,
    });
  },
);

const clustersWith = (cluster: string, uri = 'hdfs://ns/backups') => `
clusters: { old: { ssh: { host: gw, user: ops, useAgent: true }, ${cluster} } }
storageRoots: { backups: { uri: '${uri}' } }`;

test.each([
  clustersWith('', 's3a://bucket'),
  clustersWith('', 's3a://My_Bucket/backups'),
  clustersWith('', 's3a://minio:9000/backups'),
  clustersWith('', 'adl://store.azuredatalakestore.net/backups'),
  clustersWith('', 'hdfs:///backups'),
  clustersWith('copier: { kind: jindo-distcp, options: [] }'),
  clustersWith('mapReduce: { options: [-Dfs.azure.sas.enabled=true] }'),
])('a clusters file that 0.1.0 accepted and 0.2.0 refused loads again: %s', (text) => {
  const { storageRoots, clusters } = first.parseInventory('/etc/clusters.yaml', text);
  const now = parseInventory('/etc/clusters.yaml', text);
  expect(now.storageRoots).toEqual(storageRoots);
  expect(now.clusters).toEqual(clusters);
});

test.each([
  [clustersWith('', 'hdfs://ns'), 'not a whole file system'],
  [clustersWith('mapReduce: { options: [-Dfs.s3a.secret.key=x] }'), 'looks like a secret'],
])('an unsafe clusters file that 0.1.0 accepted stays refused: %s', (text, rule) => {
  expect(first.parseInventory('/etc/clusters.yaml', text).clusters.size).toBe(1);
  expect(() => parseInventory('/etc/clusters.yaml', text)).toThrow(rule);
});
