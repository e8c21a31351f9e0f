import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { toJobTag } from '../../../../activities/jobs/job-tag.ts';
import { toJobCommand } from '../../../../activities/jobs/job-command.ts';
import type { JobSpec, MapperWork } from '../../../../activities/jobs/jobs.ts';
import { clusterOn } from '../../../support/sshd.ts';

const scripts = { runner: 'runner-1.rb', agent: 'guard-1.rb', runnerIdleSeconds: 20 };
const mapReduce = { queue: 'batch', options: ['-Da.b=1=2', '-Dc='] };
const cluster = clusterOn([], { mapReduce });
const tool = (overrides: {
  settings?: Record<string, string>;
  args?: string[];
  runIn?: 'own' | 'shared';
}): JobSpec => ({
  key: 'r/s/t/1',
  timeLimitMs: 1_500,
  kind: 'tool',
  className: 'x.Tool',
  args: [],
  settings: {},
  runIn: 'own',
  ...overrides,
});

const CLASSIC = '-Dfs.s3a.input.stream.type=classic';
const TAG = `-Dmapreduce.job.tags=${toJobTag('r/s/t/1')}`;

test("tool: the queue and options of the clusters file come first, and the job's own settings override them", () => {
  const { argv, shared } = toJobCommand(tool({ settings: { c: '3' }, args: ['-x', 'y z'] }), { cluster, scripts });
  expect(argv).toEqual([
    'hbase',
    'x.Tool',
    CLASSIC,
    '-Dfs.s3a.fast.upload=true',
    '-Dmapreduce.job.queuename=batch',
    TAG,
    '-Da.b=1=2',
    '-Dc=3',
    '-x',
    'y z',
  ]);
  expect(shared).toBe(false);
});

test('an export in its own JVM defaults to four local mappers and small buffers, which settings can override', () => {
  const toSettings = (settings: Record<string, string>, options: string[] = []) => {
    const job = { ...tool({ settings }), className: 'x.ExportSnapshot' };
    const { argv } = toJobCommand(job, { cluster: clusterOn([], { mapReduce: { options } }), scripts });
    return argv.filter((word) => /buffer|local/.test(word));
  };
  const small = '-Dsnapshot.export.buffer.size=1048576';
  expect(toSettings({})).toEqual([small, '-Dmapreduce.local.map.tasks.maximum=4']);
  const one = '-Dmapreduce.local.map.tasks.maximum=1';
  expect(toSettings({}, [one])).toEqual([small, one]);
  expect(toSettings({ 'snapshot.export.buffer.size': '7' })).toEqual(['-Dsnapshot.export.buffer.size=7']);
});

test('shared: any settings and arguments pass through the input of the runner unchanged', async () => {
  const text = fc.string({ unit: 'grapheme' });
  await fc.assert(
    fc.property(fc.array(text), fc.dictionary(fc.string({ minLength: 1 }), text), (args, settings) => {
      const job = tool({ args, settings, runIn: 'shared' });
      const { input } = toJobCommand(job, { cluster: clusterOn([]), scripts });
      const lines = input.split('\n').map((line) => line.split(' ').map(decodeURIComponent));
      expect(lines.slice(0, 2)).toEqual([
        ['limit', '2'],
        ['class', 'x.Tool'],
      ]);
      expect(lines.filter(([kind]) => kind === 'arg').map(([, value]) => value)).toEqual(args);
      const own = lines.filter(([kind, name]) => kind === 'setting' && Object.hasOwn(settings, name ?? ''));
      expect(Object.fromEntries(own.map(([, name, value]) => [name, value]))).toEqual({ ...settings });
    }),
  );
});

test('the input of a script escapes non-ASCII table names, since a JVM reads it in the locale of its host', () => {
  const work: MapperWork = { mapper: 'RangeDigests', folder: '/x', own: { table: 'größe:заказы' }, tasks: [] };
  const job = { key: 'r/s/t/1', timeLimitMs: 1, kind: 'mapper', work, settings: {} } as const;
  const { input } = toJobCommand(job, { cluster: clusterOn([]), scripts });
  expect(input).toMatch(/^[\x20-\x7e]+$/);
  expect(JSON.parse(input)).toMatchObject(work);
});

test('DistCp gets the tag of its job before its own options, and keeps the tags of the site', () => {
  const args = ['distcp', '-Dmapreduce.job.tags=team', '-update', 'from', 'to'];
  const job: JobSpec = { key: 'r/s/t/1', timeLimitMs: 1, kind: 'program', program: 'hadoop', args };
  const tags = `-Dmapreduce.job.tags=team,${toJobTag('r/s/t/1')}`;
  expect(toJobCommand(job, { cluster, scripts }).argv).toEqual([
    'hadoop',
    'distcp',
    tags,
    CLASSIC,
    '-update',
    'from',
    'to',
  ]);
});

test.each([
  ['an export in its own JVM', { className: 'x.ExportSnapshot', runIn: 'own' }],
  ['an export in the shared runner', { className: 'x.ExportSnapshot', runIn: 'shared' }],
  ['WALPlayer', { className: 'org.apache.hadoop.hbase.mapreduce.WALPlayer', runIn: 'own' }],
])('%s reads S3 without reading ahead, unless the clusters file names a stream', (_, kind) => {
  const listStreams = (options: string[]) => {
    const own = clusterOn([], { mapReduce: { options } });
    const { argv, input } = toJobCommand({ ...tool({}), ...kind } as JobSpec, { cluster: own, scripts });
    return [...argv, input].join('\n').match(/(?<=fs\.s3a\.input\.stream\.type[= ])\w+/g);
  };
  expect(listStreams([])).toEqual(['classic']);
  expect(listStreams(['-Dfs.s3a.input.stream.type=prefetch'])).toEqual(['prefetch']);
});
