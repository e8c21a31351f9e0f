import { describe, expect, test } from 'vitest';
import { judgeSet } from '../../../../../workflows/contract/backup/judge-set.ts';
import { worstLevel } from '../../../../../workflows/contract/findings.ts';
import { formatNagios, formatSetStatus } from '../../../../../client/render/backup/backup-status.ts';
import type { CatalogueSummary } from '../../../../../workflows/contract/backup/catalogue.ts';
import type { ArchiveOverview } from '../../../../../workflows/contract/backup/archive.ts';
import type { EndedRun, ScheduledPart } from '../../../../../workflows/contract/backup/schedule-parts.ts';
import { summariseTables } from '../../../../../activities/backup/catalogue/summarise-tables.ts';
import { toSummary } from '../../../../../activities/backup/catalogue/to-summary.ts';
import { buildState, toTables } from '../../../activities/backup/roots/build-backup.ts';
import { EMPTY_CATALOGUE } from '../../catalogue-fixture.ts';

const HOUR = 3_600_000;
const NOW = Date.parse('2026-11-21T12:00:00Z');
const ago = (hours: number): string => new Date(NOW - hours * HOUR).toISOString();

function backup(hours: number, change = {}) {
  const { tables = ['carts', 'orders'], failed = [], set = 'nightly', cluster = 'old', ...rest } = change;
  const { startedAt = ago(hours + 0.1), cause = 'schedule', tags = {}, standbys, damaged = [], ...state } = rest;
  const record = {
    id: `b${hours}`,
    set,
    cause,
    tags,
    standbys,
    cluster: { name: cluster, clusterId: cluster },
    finishedAt: ago(hours),
    endMs: NOW - hours * HOUR,
    tables: toTables(...tables.filter((table) => !failed.includes(table))),
    failed: failed.map((table) => ({ table })),
  };
  return buildState(startedAt, { ...state, damaged, record });
}

const toCatalogue = (backups) => ({
  ...EMPTY_CATALOGUE,
  backups: backups.map(toSummary),
  sets: summariseTables(backups),
});

const PROVEN = {
  provenAt: ago(30),
  lastDrill: { result: 'equal', finishedAt: ago(30), restoreMs: 4_000 },
};

function judge(backups, objective = { rpoMs: 26 * HOUR, provenMs: 14 * 24 * HOUR }) {
  return judgeSet({
    set: 'nightly',
    cluster: 'old',
    catalogue: toCatalogue(backups),
    objective,
    nowMs: NOW,
  });
}
const messagesOf = (status: ReturnType<typeof judge>) =>
  status.problems.map(({ level, message }) => `${level} ${message}`);

describe('judgeSet', () => {
  test('a fresh and proven set is ok, with ages and the measured restore time', () => {
    const status = judge([backup(48), backup(24, PROVEN), backup(2)]);
    expect(status).toMatchObject({
      level: 'ok',
      backups: 3,
      lastComplete: { id: 'b2', ageMs: 2 * HOUR },
      lastProven: { id: 'b24', ageMs: 30 * HOUR },
      restoreMs: 4_000,
    });
  });

  test('an unusually slow backup is a warning while it runs, and until a later one is normal again', () => {
    const usual = [96, 72, 48].map((hours) => backup(hours, PROVEN));
    const slow = backup(2, { startedAt: ago(3) });
    const say = 'warn the newest backup, b2, took 1 h 0 min; a backup of this set usually takes 6 min 0 s';
    expect(messagesOf(judge([...usual, slow]))).toEqual([say]);
    expect(judge([...usual, slow, backup(1)]).level).toBe('ok');
    expect(judge([...usual.slice(1), slow]).level).toBe('ok');
    const judgeRunning = (hours: number) =>
      judgeSet({
        set: 'nightly',
        cluster: 'old',
        catalogue: toCatalogue(usual),
        objective: {},
        schedules: [{ part: 'backup', paused: false, note: '', runningSince: ago(hours) }],
        nowMs: NOW,
      });
    expect(messagesOf(judgeRunning(2))[0]).toMatch(
      /^warn the backup that is running has taken 2 h 0 min; .* 6 min 0 s$/,
    );
    expect(judgeRunning(0.2).level).toBe('ok');
  });

  test('a set without a backup is an error, even if another set has one', () => {
    expect(messagesOf(judge([]))[0]).toBe('error there is no complete backup');
    expect(judge([backup(1, { set: 'other' })]).level).toBe('error');
  });

  test('in a shared root, a fresh backup of another cluster counts as a separate set, and hides nothing', () => {
    const backups = [backup(30, PROVEN), backup(2, { ...PROVEN, cluster: 'new' })];
    const [own, other] = ['old', 'new'].map((cluster) =>
      judgeSet({
        set: 'nightly',
        cluster,
        catalogue: toCatalogue(backups),
        objective: { rpoMs: HOUR * 26 },
        nowMs: NOW,
      }),
    );
    expect([own?.lastComplete?.id, messagesOf(own!)[0]]).toEqual(['b30', expect.stringMatching(/^error overdue/)]);
    expect([other?.lastComplete?.id, other?.level]).toEqual(['b2', 'ok']);
    expect(formatSetStatus(other!)[0]).toBe('Set nightly of new: OK');
    expect(formatNagios([own!, other!])).toMatch(/ - nightly of old: overdue.* \| .*'nightly of new age'=7200s/);
  });

  test('a backup that is older than the objective is overdue, whatever the schedule says', () => {
    expect(messagesOf(judge([backup(30, PROVEN)]))[0]).toMatch(/^error overdue: .* 1 d 6 h old/);
    expect(judge([backup(30, PROVEN)], {} as never).level).toBe('ok');
  });

  test('a partial or damaged newest backup does not count as complete, and is reported', () => {
    const partial = judge([backup(24, PROVEN), backup(2, { failed: ['carts'] })]);
    expect([partial.level, partial.lastComplete?.id]).toEqual(['warn', 'b24']);
    expect(judge([backup(24, PROVEN), backup(2, { damaged: ['carts: f'] })]).level).toBe('error');
  });

  test('a missing or old proof is a warning, and a drill that found a difference is an error', () => {
    expect(messagesOf(judge([backup(2)]))).toEqual(['warn no backup is proven by a drill']);
    expect(judge([backup(2), backup(24, { provenAt: ago(400) })]).level).toBe('warn');
    const lastDrill = { result: 'different', finishedAt: ago(1), restoreMs: 1, differences: [] } as const;
    expect(judge([backup(24, PROVEN), backup(2, { lastDrill })]).level).toBe('error');
  });

  test('a damaged or disproved backup is reported, and counts as neither last complete nor last proven', () => {
    const lastDrill = { result: 'different', finishedAt: ago(40), restoreMs: 1, differences: [] } as const;
    const disproved = judge([backup(24, PROVEN), backup(2, { lastDrill })]);
    expect([disproved.lastComplete?.id, disproved.lastProven?.id]).toEqual(['b24', 'b24']);
    expect(messagesOf(disproved)).toEqual(['warn the last drill of b2 found a difference']);
    const damaged = judge([backup(30), backup(24, { ...PROVEN, damaged: ['f'] }), backup(2)]);
    expect(damaged.lastProven).toBeUndefined();
    expect(messagesOf(damaged)).toContain('warn b24 is damaged');
  });

  test('the restore time is not that of a drill which has ended at a difference', () => {
    const lastDrill = { result: 'different', finishedAt: ago(1), restoreMs: 1, differences: [] } as const;
    expect(judge([backup(24, PROVEN), backup(2, { lastDrill })]).restoreMs).toBe(4_000);
    expect(judge([backup(2, { lastDrill })]).restoreMs).toBeUndefined();
  });

  test('a catalogue entry that cannot be read is an error', () => {
    const catalogue = {
      ...toCatalogue([backup(2, PROVEN)]),
      damaged: [{ id: 'x', path: 'p', why: 'no JSON' }],
    };
    expect(judgeSet({ set: 'nightly', cluster: 'old', catalogue, objective: {}, nowMs: NOW }).level).toBe('error');
  });
});

describe('judgeSet, for each table', () => {
  const byHand = { cause: 'manual', tables: ['orders'] };

  test('a backup of one table hides neither the age nor the proof of the others', () => {
    const status = judge([backup(30, { provenAt: ago(400) }), backup(2, { ...byHand, ...PROVEN })]);
    expect(messagesOf(status)).toEqual([
      'error overdue: the last complete backup of carts is 1 d 6 h old, the objective is 1 d 2 h',
      'warn the last drill that proved a restore of carts is 16 d 16 h old, the objective is 14 d 0 h',
    ]);
    expect([status.lastComplete.id, status.lastProven.id]).toEqual(['b30', 'b30']);
  });

  test('a table whose every backup has failed is an error at once', () => {
    const status = judge([backup(2, { ...PROVEN, failed: ['carts'] })]);
    expect(messagesOf(status)[0]).toBe('error there is no complete backup of carts');
  });

  test('a table that has left the set raises no alarm, and a new one has time for its first drill', () => {
    const status = judge([backup(400), backup(30, PROVEN), backup(2, { tables: ['orders', 'items'] })]);
    expect(messagesOf(status)).toEqual([]);
    expect(formatSetStatus(status)).toContain(
      '\tcarts: 2 backups from 2026-11-04T20:00:00Z to 2026-11-20T06:00:00Z, no longer in the set',
    );
  });

  test('a backup of a standby is as old as the writes that had arrived', () => {
    const standbys = [{ table: 'orders', source: 'live', arrivedUntil: ago(40) }];
    expect(messagesOf(judge([backup(2, { ...PROVEN, standbys })]))).toEqual([
      expect.stringMatching(/^error overdue: the last complete backup of orders is 1 d 16 h old.* arrived from live$/),
    ]);
  });

  test('a root without a backup is no copy', () => {
    expect([judge([]).copies.copies, judge([backup(2)]).copies.copies]).toEqual([1, 2]);
  });

  test('eighty tables with the same times take one line', () => {
    const tables = Array.from({ length: 80 }, (_, at) => `t${at + 10}`);
    const intervals = [{ fromMs: NOW - 25 * HOUR + 1, toMs: NOW - 1, bases: [], endsBy: '' }];
    const archive = { ...ARCHIVE, tables: tables.map((table) => ({ table, intervals })) };
    const catalogue = toCatalogue([backup(26, { tables }), backup(2, { tables, ...PROVEN })]);
    const lines = formatSetStatus(
      judgeSet({ set: 'nightly', cluster: 'old', catalogue, archive, objective: {}, nowMs: NOW }),
    );
    expect(lines.filter((line) => line.startsWith('\tt'))).toEqual([
      '\tt10, t11, t12, t13 and 76 more: 2 backups from 2026-11-20T10:00:00Z to 2026-11-21T10:00:00Z; any instant from 2026-11-20T11:00:01Z to 2026-11-21T11:59:59Z',
    ]);
  });
});

const ARCHIVE: ArchiveOverview = {
  set: 'nightly',
  windowMs: 48 * HOUR,
  lastTickAt: ago(0.2),
  tables: [
    { table: 'orders', intervals: [{ fromMs: NOW - 40 * HOUR, toMs: NOW - 0.2 * HOUR, bases: ['b'], endsBy: 'e' }] },
  ],
  spans: [{ fromMs: NOW - 40 * HOUR, toMs: NOW - 0.2 * HOUR, endsBy: 'it is archived' }],
  neededBases: [],
  wals: 3,
  bytes: 30,
  holders: [],
  damaged: [],
};
const FINE: CatalogueSummary = toCatalogue([backup(2, PROVEN)]);

describe('judgeSet with archived WALs', () => {
  const judgeWith = (change: Partial<ArchiveOverview>, objective = {}) =>
    judgeSet({
      set: 'nightly',
      cluster: 'old',
      catalogue: FINE,
      objective,
      archive: { ...ARCHIVE, ...change },
      nowMs: NOW,
    });

  test('an unbroken WAL archive is ok, and says how far it reaches', () => {
    const status = judgeWith({});
    expect(status.level).toBe('ok');
    expect(status.archive).toMatchObject({ gaps: 0, wals: 3, coveredToMs: NOW - 0.2 * HOUR });
    expect(formatSetStatus(status)).toContainEqual(expect.stringMatching(/archived WALs: 3, 30 B; kept for 2 d/));
  });

  const around = (hours: number) => [
    { fromMs: 0, toMs: NOW - (hours + 0.5) * HOUR, endsBy: 'a peer was removed' },
    { fromMs: NOW - hours * HOUR, toMs: NOW - 0.2 * HOUR, endsBy: '' },
  ];

  test('a gap is an error until the next backup, but the base that the archive makes does not end it', () => {
    const archive = { ...ARCHIVE, spans: around(1) };
    const judgeAfter = (...later) =>
      judgeSet({
        set: 'nightly',
        cluster: 'old',
        catalogue: toCatalogue([backup(2, PROVEN), ...later]),
        objective: {},
        archive,
        nowMs: NOW,
      });
    const status = judgeAfter(backup(0.7, { tags: { base: 'after-break' } }));
    expect(status.problems).toMatchObject([{ code: 'wal-gap', subject: ago(1.5), level: 'error' }]);
    expect(status.problems[0]?.message).toContain('a peer was removed');
    expect(judgeAfter(backup(0.5))).toMatchObject({ level: 'ok', archive: { gaps: 1 } });
  });

  test('a gap before the window, or before the first restorable instant, does not count', () => {
    expect(judgeWith({ spans: around(50) }).archive.gaps).toBe(0);
    const tables = [
      { table: 'orders', intervals: [{ fromMs: NOW - 0.5 * HOUR, toMs: NOW, bases: ['b'], endsBy: '' }] },
    ];
    expect(judgeWith({ spans: around(1), tables })).toMatchObject({ level: 'ok', archive: { gaps: 0 } });
  });

  test('a table that ends before the archive is a warning, unless it was dropped', () => {
    const dropped = { table: 'old', intervals: [{ fromMs: 0, toMs: 1, bases: ['b'], endsBy: 'dropped' }] };
    expect(judgeWith({ tables: [...ARCHIVE.tables, { ...dropped, ended: true }] }).level).toBe('ok');
    expect(judgeWith({ tables: [...ARCHIVE.tables, dropped] }).level).toBe('warn');
  });

  test('a table that no base backup connects to the end of the archive gets its own warning', () => {
    const status = judgeWith({ tables: [...ARCHIVE.tables, { table: 'carts', intervals: [] }] });
    expect(status.problems).toMatchObject([{ code: 'wal-gap', subject: 'carts', level: 'warn' }]);
  });

  test('overdue archive ticks are an error, even if there never was a tick', () => {
    const every = { archiveEveryMs: HOUR };
    expect(judgeWith({ lastTickAt: ago(3) }, every).level).toBe('ok');
    expect(judgeWith({ lastTickAt: ago(4) }, every).problems).toMatchObject([{ code: 'wal-behind' }]);
    const never = judgeSet({ set: 'nightly', cluster: 'old', catalogue: FINE, objective: every, nowMs: NOW });
    expect(never.problems).toMatchObject([{ code: 'wal-behind', level: 'error' }]);
  });

  test('a file of the archive that cannot be read is an error', () => {
    const { problems } = judgeWith({ damaged: [{ path: 'p', why: 'no JSON' }] });
    expect(problems).toMatchObject([{ code: 'damaged', subject: 'p', level: 'error' }]);
  });
});

describe('judgeSet with schedules', () => {
  const part = (change: Partial<ScheduledPart>): ScheduledPart => ({
    part: 'backup',
    paused: false,
    note: '',
    ...change,
  });
  const ended = (change: Partial<EndedRun>): EndedRun => ({
    workflowId: 'hbase-backup/nightly-2026',
    endedAt: ago(1),
    outcome: 'failed',
    ...change,
  });
  const judgeWith = (schedules: ScheduledPart[], catalogue: typeof FINE = FINE) =>
    judgeSet({ set: 'nightly', cluster: 'old', catalogue, objective: {}, schedules, nowMs: NOW });

  test('a failed run is reported with its code: as an error for a backup, as a warning for an expiry', () => {
    const lastRun = ended({ code: 'root.unusable', message: 'read-only' });
    expect(judgeWith([part({ lastRun })]).problems).toMatchObject([
      { code: 'run-failed', subject: 'backup', level: 'error', message: expect.stringContaining('root.unusable') },
    ]);
    expect(judgeWith([part({ part: 'expiry', lastRun })]).level).toBe('warn');
    expect(judgeWith([part({ lastRun: ended({ outcome: 'terminated' }) })]).level).toBe('error');
  });

  test("a failure that the root's catalogue shows too is reported only once", () => {
    expect(judgeWith([part({ lastRun: ended({ code: 'backup.partial' }) })]).level).toBe('ok');
    expect(judgeWith([part({ lastRun: ended({ outcome: 'completed' }) })]).level).toBe('ok');
    const lastDrill = { result: 'different', finishedAt: ago(1), restoreMs: 1, differences: [] } as const;
    const differs = toCatalogue([backup(26, PROVEN), backup(2, { ...PROVEN, lastDrill })]);
    const drill = part({ part: 'drill', lastRun: ended({ code: 'backup.damaged' }) });
    expect(judgeWith([drill], differs).problems.map(({ code }) => code)).toEqual(['drill-differs']);
    expect(judgeWith([drill]).problems.map(({ code }) => code)).toEqual(['run-failed']);
  });

  test('a run that has had a lease on the root for days is reported, with the command that releases it', () => {
    const holder = { runId: 'r1', workflowId: 'hbase-expiry/nightly-1', purpose: 'expiry' };
    const judgeHeld = (since: string) => judgeWith([], { ...FINE, holders: [{ ...holder, since }] }).problems;
    expect(judgeHeld(ago(20))).toEqual([]);
    expect(judgeHeld(ago(72))).toMatchObject([
      { code: 'root-held', subject: 'r1', level: 'warn', message: expect.stringMatching(/expiry .*clean r1$/) },
    ]);
    expect(judgeHeld('')).toHaveLength(1);
  });

  test('a paused schedule is a warning with its note, and the next run shown is that of the backup', () => {
    const schedules = [part({ nextRunAt: ago(-10) }), part({ part: 'drill', paused: true, note: 'by ann' })];
    const status = judgeWith(schedules);
    expect(status.problems).toMatchObject([{ code: 'paused', subject: 'drill', level: 'warn' }]);
    expect(status.problems[0]?.message).toContain('by ann');
    expect(status.nextRunAt).toBe(ago(-10));
  });
});

describe('formats', () => {
  test('the text format names every fact and every problem', () => {
    const lines = formatSetStatus(judge([backup(30)]));
    expect(lines[0]).toBe('Set nightly of old: ERROR');
    expect(lines).toContainEqual(expect.stringMatching(/last complete: b30, 1 d 6 h ago, objective 1 d 2 h/));
    expect(lines).toContainEqual('\tlast proven: never, objective 14 d 0 h');
  });

  test('the Nagios format is one line with the worst level first, and performance data', () => {
    const sets = [judge([backup(2, PROVEN)]), judge([])];
    expect(worstLevel(sets)).toBe('error');
    expect(formatNagios(sets)).toMatch(
      /^BACKUP CRITICAL - nightly: there is no complete backup.* \| 'nightly age'=7200s/,
    );
    expect(formatNagios(sets.slice(0, 1))).toMatch(/^BACKUP OK - 1 sets \| /);
  });
});
