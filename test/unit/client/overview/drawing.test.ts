import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { judgeRun } from '../../../../client/overview/judge-runs.ts';
import { LagSeries } from '../../../../client/overview/lag-series.ts';
import { renderLagCurve } from '../../../../client/overview/page/lag-curve.ts';
import { listStretches } from '../../../../client/render/backup/restorable-bar.ts';
import { renderMove } from '../../../../client/overview/page/render-move.ts';
import { renderOverview } from '../../../../client/overview/page/render-overview.ts';
import { status, tableStatus } from '../../workflows/flow/status-fixture.ts';

const toTables = (tables: number[][][]) => ({
  tables: tables.map((intervals, at) => ({
    table: `t${at}`,
    intervals: intervals.map(([fromMs, toMs]) => ({ fromMs, toMs, endsBy: '' })),
  })),
});

test('the bar distinguishes expired times, gaps, and times that only some tables cover', () => {
  const stretches = listStretches(
    toTables([
      [
        [10, 40],
        [50, 90],
      ],
      [
        [20, 40],
        [50, 90],
      ],
    ]),
    { fromMs: 0, toMs: 100 },
  );
  expect(stretches.map(({ toMs, cover }) => `${cover} ${toMs}`)).toEqual([
    'older 10',
    'some 20',
    'all 40',
    'gap 50',
    'all 90',
    'newer 100',
  ]);
});

test('the bar is full exactly where every table can be restored', async () => {
  const interval = fc.tuple(fc.nat(30), fc.nat(30)).map((ends) => ends.toSorted((a, b) => a - b));
  await fc.assert(
    fc.property(
      fc.array(fc.array(interval, { maxLength: 3 }), { minLength: 1, maxLength: 3 }),
      fc.nat(19),
      (tables, whole) => {
        const ms = whole + 5.5;
        const { cover } = listStretches(toTables(tables), { fromMs: 5, toMs: 25 }).find(({ toMs }) => toMs > ms);
        expect(cover === 'all').toBe(
          tables.every((intervals) => intervals.some(([fromMs, toMs]) => fromMs < ms && ms < toMs)),
        );
      },
    ),
  );
});

test('the curve has each sample once, keeps six hours, and breaks where nothing was measured', () => {
  const series = new LagSeries();
  const add = (minute: number, probeLagMs?: number) =>
    series.add('run', { wals: 0, bytes: 0, oldestMs: 0, probeLagMs, asOf: new Date(minute * 60_000).toISOString() });
  for (const [minute, lagMs] of [[1, 9_000], [400, 100], [400, 100], [401, 200], [405], [410, 300]]) add(minute, lagMs);
  const curve = renderLagCurve(series.get('run'));
  expect([/ d="(.*?)"/.exec(curve)[1].replace(/[^ML]/g, ''), curve]).toEqual([
    'MLM',
    expect.stringContaining('at most 300 ms since 06:40 UTC'),
  ]);
});

test.each([
  ['not queried yet', {}, 'unknown'],
  ['without a worker', { noWorker: true }, 'error'],
  ['without an answer', { answer: { of: 'no-one', why: 'stuck' } }, 'error'],
  ['at the gate, by its memo', { lastKnown: { waitsFor: [{ code: 'approval' }] } }, 'waiting'],
  ['while it redirects clients', { lastKnown: { waitsFor: [{ code: 'redirect' }] } }, 'waiting'],
  [
    'at the gate with a table that differs',
    { lastKnown: { waitsFor: [{ code: 'approval' }, { code: 'verification' }] } },
    'error',
  ],
  [
    'with a copy that is being retried',
    { answer: { of: 'operation', blockers: [], pending: [{ step: 'exportSnapshot', attempt: 3 }] } },
    'warn',
  ],
  ['catching up', { answer: { of: 'operation', blockers: [{ code: 'lag' }], pending: [] } }, 'ok'],
])('judges the state of a run (%s)', (_, more, state) => {
  expect(judgeRun({ workflowId: 'run', kind: 'migration', ...more } as never, 0).state).toBe(state);
});

const toMigration = (more: object) => ({
  workflowId: 'run',
  kind: 'migration',
  answer: { of: 'migration', view: { status: status(more), pending: [], progress: [] } },
});

test.each([
  ['a replication that is behind', { phase: 'replicating', blockers: [{ code: 'lag', message: 'behind' }] }, 'warn'],
  ['a migration that catches up', { phase: 'catching-up', blockers: [{ code: 'lag', message: 'behind' }] }, 'ok'],
  [
    "a run that fills the target's disk",
    { heldWals: { target: { diskFullAt: new Date(3_600_000).toISOString() } } },
    'warn',
  ],
])('judges the state of %s', (_, more, state) => {
  expect(judgeRun(toMigration(more) as never, 0).state).toBe(state);
});

test('the command of an approval comes with the warning that no command switches the clients', () => {
  const atGate = { canCutOver: true, evidenceDigest: 'e1', switchClients: null, blockers: [{ code: 'approval' }] };
  expect(judgeRun(toMigration(atGate) as never, 0).tasks).toMatchObject([
    { advice: 'temporal-hbase approve run --digest e1', warnings: [expect.stringContaining('writes will fail')] },
  ]);
});

test.each([
  ['cancelled', 'Nothing needs a person'],
  ['failed', 'run needs a person'],
])('for a run that has ended as %s, the title says "%s"', (phase, headline) => {
  const ended = [
    { workflowId: 'run', status: 'FAILED', phase, startTime: new Date(0), closeTime: new Date(1), detailsLink: '' },
  ];
  const runs = { readAtMs: 2, open: [], ended, silent: new Map() };
  const overview = { target: { uiUrl: '' }, nowMs: 2, runs, backups: { readAtMs: 2, sets: [], unread: [] } };
  expect(renderOverview(overview as never, String)).toContain(`<title>${headline} `);
});

test.each([
  [
    { done: 1_024, total: 4_096, unit: 'bytes', perSecond: 10, isGaining: false },
    '1.0 KiB of 4.0 KiB (25 %), 10 B/s, not gaining',
  ],
  [
    { done: 5, total: 10, isTotalRough: true, unit: 'rows', perSecond: 1, leftMs: 5_000 },
    '5 of about 10 rows (50 %), 1 rows/s, about 5.0 s left',
  ],
  [{ done: 5, unit: 'rows', perSecond: 1 }, '5 rows, 1 rows/s'],
])("the progress of a long step is on the run's card and in its status (%#)", (figures, words) => {
  const run = { ...toMigration({ phase: 'verifying' }), lags: [], detailsLink: '' };
  Object.assign(run.answer.view, { nowMs: 0, progress: [{ step: 'a', phase: 'reading <b>', ...figures }] });
  const card = renderMove(judgeRun(run, 0), { nowMs: 0, toTyped: String });
  expect(card).toContain(`<small>${words}</small>`);
  expect(card).toMatch(/now: reading .*b.*, \d/);
  expect(card).not.toContain('reading <b>');
});

test('the card names the tables that an approval moves', () => {
  const tables = [tableStatus('orders'), tableStatus('old', { leftOutBy: 'ann' }), tableStatus('shop:a')];
  const run = { ...toMigration({ phase: 'awaiting-approval', tables }), lags: [], detailsLink: '' };
  Object.assign(run.answer.view, { nowMs: 0, progress: [] });
  expect(renderMove(judgeRun(run, 0), { nowMs: 0, toTyped: String })).toContain('<p>Tables: orders, shop:a</p>');
});

const toPage = (run) => {
  const open = [{ lags: [], detailsLink: '', startTime: new Date(0), ...run }];
  const runs = { readAtMs: 2, open, ended: [], silent: new Map() };
  return renderOverview(
    { target: { uiUrl: '' }, nowMs: 2, runs, backups: { readAtMs: 2, sets: [], unread: [] } },
    String,
  );
};
const toMigrationPage = (more) => {
  const run = toMigration(more);
  Object.assign(run.answer.view, { nowMs: 0, progress: [] });
  return toPage(run);
};

test('"switch now" is a wait at first and an error later, and its box has only the command', () => {
  const fix = 'switch the clients, then send clientsSwitched';
  const blockers = [{ code: 'clients', message: 'switch now', since: new Date(0).toISOString(), fix }];
  const page = toMigrationPage({ phase: 'cutting-over', blockers });
  expect(page).toContain('<p>switch the clients, then </p><pre class="command">temporal-hbase switched run</pre>');
  expect(page).not.toContain('ERROR');
  expect(judgeRun(toMigration({ blockers }), 600_000).state).toBe('error');
});

test('an approved run that compares again is drawn at its cutover, and a run without tables has no progress', () => {
  const page = toMigrationPage({ phase: 'verifying', approvedBy: 'ann', tables: [] });
  expect(page).toContain('<li class="past">approval</li><li aria-current="step">cutover</li>');
  expect(page).not.toContain('<progress');
});

test('a restore names its tables and its cluster', () => {
  const answer = { of: 'operation', phase: 'working', subject: 'orders on new', blockers: [], pending: [] };
  expect(toPage({ workflowId: 'run', kind: 'restore', answer })).toContain('<td>orders on new</td>');
});
