import * as fc from 'fast-check';

/** The ways in which editors and shells save one text. Each must read like the text itself. */
export const SAVINGS: [name: string, save: (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a byte order mark', (text) => Buffer.from(`\uFEFF${text}`)],
  ['UTF-16 as PowerShell writes it', (text) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['UTF-16, big-endian', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
  ['lines that end in CR LF', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['lines that end in CR', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
  ['no-break spaces behind colons', (text) => Buffer.from(text.replaceAll(': ', ':\u00a0'))],
  ['no-break spaces that indent', (text) => Buffer.from(text.replace(/^ +/gm, (all) => '\u00a0'.repeat(all.length)))],
];

/** Encodings that are refused. UTF-16 of plain ASCII is also valid UTF-8. */
export const REFUSED_SAVINGS: typeof SAVINGS = [
  ['Windows-1252', (text) => Buffer.from(`# Jörg\n${text}`, 'latin1')],
  ['UTF-16 without a mark', (text) => Buffer.from(text, 'utf16le')],
  ['UTF-16 without a mark, big-endian', (text) => Buffer.from(text, 'utf16le').swap16()],
  ['UTF-32', (text) => Buffer.from(Uint32Array.from(`\uFEFF${text}`, (one) => one.codePointAt(0)).buffer)],
];
export const NOT_UTF8 = /it is not in UTF-8\. .*Windows-1252.*UTF-16 without a byte order mark\. Save it as UTF-8/;

/** A backups file with every field. */
export const BACKUPS = {
  taskQueue: 'hbase',
  sets: {
    nightly: {
      cluster: 'old',
      tables: ['orders', 'shop:*', '!shop:tmp_*'],
      root: 'backups',
      owner: 'Jörg Müller',
      tags: { team: 'web shop' },
      schedule: { cron: '0 3 * * *', timezone: 'Europe/Berlin', jitter: '5m', window: '1h', pauseOnFailure: false },
      paused: false,
      copy: { mappers: 8, bandwidthMb: 100, parallelTables: 2 },
      digests: true,
      allowOtherCluster: false,
      keep: { last: 7, daily: 14, weekly: 8, monthly: 12, yearly: 1, within: '30d', timezone: 'UTC' },
      expire: { calendar: { hour: 9, dayOfMonth: { start: 1, end: 7 }, dayOfWeek: ['SUNDAY'] } },
      copies: [{ root: 'cold', after: '1d', keep: { last: 3 }, move: false }],
      copying: { every: '1d', offset: '8h' },
      drill: { every: '7d', on: 'new' },
      pointInTime: { window: '7d', every: '5m' },
      objective: { rpo: '26h', proven: '14d', copied: '3d' },
      alerts: { to: ['on-call'], every: '10m', remind: '1d' },
    },
  },
};

/** A clusters file with a field of every kind. It needs no file of the machine. */
export const CLUSTERS = {
  clusters: {
    old: {
      ssh: {
        hosts: ['gw1', 'gw2:2222'],
        port: 22,
        user: 'ops',
        useAgent: true,
        jump: { host: 'j', user: 'u', passwordEnv: 'P' },
      },
      sudoUser: 'hbase',
      programs: { hbase: '/opt/hbase/bin/hbase' },
      environment: { JAVA_HOME: '/usr/lib/jvm', HEAP: 4096 },
      kerberos: { principal: 'hbase/gw1@EXAMPLE.ORG', keytab: '/etc/hbase.keytab' },
      copier: { kind: 'distcp', options: ['-strategy', 'dynamic'] },
      mapReduce: { queue: 'migration', options: ['-Dmapreduce.map.memory.mb=2048'] },
      protected: true,
      site: 'Köln',
      overrides: { clusterKey: 'zk1,zk2:2181:/hbase', rootDir: 'hdfs://ns/hbase' },
    },
  },
  commands: { fence: { runOn: 'old', argv: ['/opt/fence', '--all'], timeout: '90s' } },
  storageRoots: { backups: { uri: 'hdfs://ns/backups/', lockedFor: '30d' } },
  alerts: { 'on-call': { webhook: { urlEnv: 'HOOK', headers: { 'X-Team': 'storage' } }, command: { argv: ['page'] } } },
};

/** What people type into a field or an option, right or wrong. */
export const WORDS =
  `old new orders shop:* !shop:tmp_* * *_events default:t hbase:meta constructor __proto__ toString constructor://x/y
  s3a://bucket/x hdfs://ns/a/ 0s 90 90s 1h30m 26h 7d 1w 99999999999999999999d 2026-11-21T07:15:00Z 2026-11-21T08:15+01:00
  2026-02-31T00:00Z 1795245300000 946684800000 99999999999999 UTC Asia/Kolkata @daily SUN true 7 \\x00 a\\ ~/key /dev/null/key`.split(
    /\s+/,
  );

const anyValue = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.constantFrom<unknown>(...WORDS, '0 0 3 * * *', '* * * * * * *', 'MON-FRI 08:00-18:00', ''),
  },
  {
    weight: 2,
    arbitrary: fc.constantFrom<unknown>(0, 1, 7, -1, 1.5, 1e21, 1_795_245_300_000, true, false, null, [], {}),
  },
  { weight: 1, arbitrary: fc.array(fc.constantFrom<unknown>(...WORDS, null), { maxLength: 3 }) },
  { weight: 1, arbitrary: fc.jsonValue({ maxDepth: 2, stringUnit: 'binary' }) },
);

/** The sample with up to three of its values, or of `morePaths`, replaced or left out. */
export function changed(sample: object, morePaths: string[][] = []): fc.Arbitrary<unknown> {
  const change = fc.tuple(fc.constantFrom(...listPaths(sample), ...morePaths), fc.option(anyValue, { nil: undefined }));
  return fc.array(change, { maxLength: 3 }).map((changes) => {
    const value = changes.reduce<unknown>((holder, [path, part]) => withValue(holder, path, part), sample);
    return JSON.parse(JSON.stringify(value)) as unknown;
  });
}

function listPaths(value: unknown): string[][] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) => [[key], ...listPaths(part).map((path) => [key, ...path])]);
}

function withValue(holder: unknown, [key, ...rest]: string[], value: unknown): unknown {
  if (key === undefined) return value;
  if (Array.isArray(holder))
    return holder.map((item, index) => (`${index}` === key ? withValue(item, rest, value) : item));
  return { ...Object(holder), [key]: withValue(Object(holder)[key], rest, value) };
}

const SLIPS = [
  ...'*!&:-,#?|>%@`"\'[]{}\\\t\n \0\u00a0'.split(''),
  '<<: ',
  '&a ',
  '*a',
  '!!set ',
  '!!omap ',
  '---\n',
  '%YAML 1.1\n---\n',
  ': ',
];

/** The text with up to four slips of the hand: something typed in, cut out, or typed over. */
export function mistyped(text: string): fc.Arbitrary<string> {
  const slip = fc.tuple(fc.nat(text.length), fc.nat(3), fc.constantFrom('', ...SLIPS));
  return fc
    .array(fc.noBias(slip), { maxLength: 4 })
    .map((slips) => slips.reduce((all, [at, cut, typed]) => all.slice(0, at) + typed + all.slice(at + cut), text));
}

interface JsonSchema {
  properties?: Record<string, JsonSchema>;
}

/** The paths of all fields of a JSON Schema, outside of lists. */
export function listFields({ properties = {} }: JsonSchema): string[][] {
  return Object.entries(properties).flatMap(([key, part]) => [
    [key],
    ...listFields(part).map((path) => [key, ...path]),
  ]);
}
