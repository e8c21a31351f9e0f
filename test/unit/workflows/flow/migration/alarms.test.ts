import { describe, expect, test } from 'vitest';
import type { MigrationStatus } from '../../../../../workflows/contract/migration/status.ts';
import { listAlarms, getNextDueMs, toEndAlarm } from '../../../../../workflows/flow/migration/monitor/alarms.ts';
import type { Blocker } from '../../../../../workflows/contract/findings.ts';
import { reportLateWrites } from '../../../../../workflows/flow/migration/cutover/report-late-writes.ts';
import { MigrationStatusTracker } from '../../../../../workflows/flow/migration/status/status-tracker.ts';

const AT_MS = Date.UTC(2026, 0, 1);
const at = (ms: number): string => new Date(AT_MS + ms).toISOString();
const status = (change: Partial<MigrationStatus> = {}): MigrationStatus =>
  ({ phase: 'copying', since: at(0), blockers: [], cutovers: [], tables: [], ...change }) as unknown as MigrationStatus;
const blocker = (code: string): Blocker => ({ code, message: `${code} stands`, since: at(0), fix: 'do this' });
const kindsAfter = (ms: number, of: MigrationStatus) =>
  listAlarms(of, { blockerAfterMs: 60_000, nowMs: AT_MS + ms }).map(({ code }) => code);

describe('alarms', () => {
  test('a blocker raises an alarm after the delay, at once if urgent, and never if it needs no action', () => {
    const of = status({ blockers: ['verification', 'watch-blind', 'lag'].map(blocker) });
    expect(kindsAfter(59_999, of)).toEqual(['watch-blind']);
    expect(kindsAfter(60_000, of)).toEqual(['blocked', 'watch-blind']);
    expect(getNextDueMs(of, { blockerAfterMs: 60_000, nowMs: AT_MS })).toBe(AT_MS + 60_000);
    expect(getNextDueMs(of, { blockerAfterMs: 60_000, nowMs: AT_MS + 60_000 })).toBeUndefined();
  });

  test('a disk that will be full within a day raises an alarm, and so does a failed cutover attempt', () => {
    const heldWals = { diskFullAt: at(86_000_000), asOf: at(0) } as MigrationStatus['heldWals'] & object;
    const failure = { code: 'cutover.failed', message: 'no' } as const;
    const cutovers = [{ epoch: 1, approvedBy: 'ann', steps: [], outcome: 'unfenced' as const, failure }];
    expect(kindsAfter(0, status({ heldWals, cutovers }))).toEqual(['disk-forecast', 'attempt-failed']);
    expect(kindsAfter(0, status({ heldWals: { ...heldWals, diskFullAt: at(90_000_000) } }))).toEqual([]);
  });

  test('late writes raise one error at once, however often they are reported, and make the end an error too', () => {
    const first = { workflowId: 'w', source: 'old', target: 'new', phase: 'done' } as const;
    const tracker = new MigrationStatusTracker(first, { publish: () => undefined });
    const late = { kind: 'bulk-load', cluster: 'old', table: 'a', what: '1 file came', command: 'load it' } as const;
    reportLateWrites({ tracker }, []);
    expect(tracker.status.lateWrites).toBeUndefined();
    reportLateWrites({ tracker }, [late]);
    reportLateWrites({ tracker }, [late, { ...late, table: 'b' }]);
    expect(listAlarms(tracker.status, { blockerAfterMs: 60_000, nowMs: 0 })).toMatchObject([
      { code: 'late-writes', level: 'error', subject: 'bulk-load a', message: expect.stringMatching(/→ load it$/) },
      { code: 'late-writes', level: 'error', subject: 'bulk-load b' },
    ]);
    expect(toEndAlarm(tracker.status, at(5)).level).toBe('error');
  });

  test('the final alarm has the last phase and the reason', () => {
    const failure = { code: 'run.leaks', message: 'left a peer' } as const;
    expect(toEndAlarm(status({ phase: 'failed', failure }), at(5))).toMatchObject({
      level: 'error',
      message: 'ended as failed: run.leaks: left a peer',
    });
    expect(toEndAlarm(status({ phase: 'done' }), at(5)).level).toBe('ok');
  });
});
