import { expect, onTestFinished } from 'vitest';
import type { MigrateTablesInput } from '../../../workflows/contract/migration/requests/migrate-tables.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { SWITCH_COMMAND } from '../../model/model-deps.ts';
import { suggestAfter } from '../../model/temporal/limits.ts';
import { type ScheduleOptions, setUp, takeStatus } from './run-schedule.ts';
import { type Scenario, toStart } from './scenario.ts';

export const TABLES = ['shop:orders', 'shop:items'];

interface Steering extends Pick<
  ScheduleOptions,
  'sabotage' | 'build' | 'adjust' | 'otherClusters' | 'prepare' | 'listScheduledSets' | 'limits'
> {
  input?: Partial<MigrateTablesInput>;
  isStanding?: boolean;
  traits?: Scenario['traits'][string];
}

/** The real steps over the model, under a writer and without accidents. The test is the operator. */
export async function startSteeredRun(steering: Steering = {}) {
  const run = await prepareSteeredRun(steering);
  const { type, input } = toStart(run.scenario);
  run.simulator.start(type, { workflowId: 'migrate', input });
  return run;
}

/** The test starts the workflow itself, under the ID `migrate`. */
export async function prepareSteeredRun({ input, isStanding, traits, sabotage, ...more }: Steering) {
  const cluster = { servers: 2, version: '2.6.6', ...traits };
  const steer = (drawn: Scenario): Scenario => ({
    ...drawn,
    tables: TABLES,
    splitKeys: ['80'],
    targetBefore: 'absent',
    writePauseMs: 500,
    faultChance: 0,
    jobKillChance: 0,
    commandFailChance: 0,
    otherPeer: 'none',
    slots: 100,
    traits: { old: cluster, new: cluster },
    ...(isStanding && { replication: { compareEvery: '1h' } }),
    input: {
      source: 'old',
      target: 'new',
      tables: TABLES,
      acceptWarnings: drawn.input.acceptWarnings,
      verify: { fullInsideFenceCells: 0 },
      ...input,
      cutover: { switchClients: SWITCH_COMMAND, maxWritePause: '2m', rollbackWindow: '1h', ...input?.cutover },
    },
  });
  const adjust = (drawn: Scenario) => more.adjust?.(steer(drawn)) ?? steer(drawn);
  const schedule = await setUp({ limits: suggestAfter(4_000), ...more, seed: 1, adjust, sabotage, verbose: true });
  const { clock, simulator, world, workers, log } = schedule;
  onTestFinished(() => clock.stop());
  const handle = () => simulator.handle('migrate');
  const settle = async <T>(work: Promise<T>): Promise<T> => {
    let isSettled = false;
    const settled = work.finally(() => (isSettled = true));
    settled.catch(() => undefined);
    await clock.runUntil(() => isSettled, { maxEvents: 300_000, maxMs: 3 * 3_600_000 });
    return settled;
  };
  const read = () => settle(handle().query<MigrationStatus>('status'));
  const until = async (is: (status: MigrationStatus) => unknown, withinMs = 600_000): Promise<MigrationStatus> => {
    for (const endMs = clock.nowMs() + withinMs; ;) {
      await clock.runFor(1_000);
      // A run that has just begun has nothing to answer with.
      if (handle().tasks() === 0) continue;
      const status = await read();
      takeStatus(schedule, status);
      if (is(status)) return status;
      if (clock.nowMs() > endMs) expect.fail(log.slice(-15).join('\n'));
    }
  };
  const send = (message: string, body: object = {}) => settle(handle().update(message, { by: 'ann', ...body }));
  const approve = async () => {
    const { evidenceDigest: digest } = await until(({ canCutOver }) => canCutOver);
    await send('approveCutover', { digest });
  };
  return {
    ...schedule,
    old: world.member('old'),
    new: world.member('new'),
    handle,
    settle,
    until,
    send,
    approve,
    end: () => settle(handle().result()) as Promise<MigrationStatus>,
    countSteps: (step: string) => log.filter((line) => line.endsWith(`attempt 1 of hbase.${step}`)).length,
    setReachable: workers.setReachable,
  };
}

export type SteeredRun = Awaited<ReturnType<typeof startSteeredRun>>;

export const isBlockedBy = (wanted: string) => (status: MigrationStatus) =>
  status.blockers.some(({ code }) => code === wanted);

export const put = (row: string) => ({ row, family: 'd', qualifier: '65', type: 'put', value: 'aa' }) as const;

export const isFenced = ({ state }: SteeredRun['old'], table: string) => state.tables.get(table)!.readOnly;
