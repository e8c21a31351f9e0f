import { afterAll, beforeAll, expect, test } from 'vitest';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { startSandbox, type StartedSandbox, type StartedWriter } from '../../../sandbox/index.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openBench, type OwnBench, startTraffic } from '../support.ts';
import { expectOnlyNamedWritesLost } from '../way-back/named-losses.ts';
import { ACCEPTED_BOTH_WAYS, isOfferedFrom } from '../way-back/operator.ts';
import { type Killer, type Outage, startKiller } from './killer.ts';
import { drawSample, type KilledMove } from './sample.ts';

const SAMPLE = drawSample(Number(process.env['SEED'] ?? 1));
/** The default of `maxWritePause`. */
const MAX_WRITE_PAUSE_MS = 30_000;
const LIMIT = { timeout: 1_500_000 };

interface Stage {
  sandbox: StartedSandbox;
  bench: OwnBench;
  killer: Killer;
}

function useStage(): Stage {
  const stage = {} as Stage;
  beforeAll(async () => {
    stage.sandbox = await startSandbox({ ownMaster: true, pinnedTemporal: true });
    stage.bench = await openBench(stage.sandbox.description, 'kills');
    stage.killer = await startKiller(stage.sandbox, stage.bench);
  });
  afterAll(async () => {
    await stage.killer?.[Symbol.asyncDispose]();
    await stage.bench?.[Symbol.asyncDispose]();
    await stage.sandbox?.stop();
  });
  return stage;
}

const describeKills = ({ move, kills }: KilledMove) =>
  `${move} (${kills.map(({ victim, step }) => `${victim} in ${step}`).join(', ')})`;

/** @param shard is one of 1 to 4. */
export function defineKilledRollbackTest(shard: number): void {
  const stage = useStage();
  const [cutover, rollback] = SAMPLE.slice(2 * shard - 2) as [KilledMove, KilledMove];

  test(`nothing is lost by kills in a ${describeKills(cutover)} and a ${describeKills(rollback)}`, LIMIT, async () => {
    const { sandbox, bench, killer } = stage;
    const name = newNamespace();
    const table = `${name}:t`;
    await using writer = await startTraffic(bench, [{ name: table, regions: 3, rows: 300 }], { name, rate: 20 });
    const { workflowId } = await bench.hbase.startMigration({
      source: 'old',
      target: 'new',
      tables: [table],
      name,
      verify: { fullInsideFenceCells: 0 },
      cutover: {
        switchClients: 'switch-writers',
        rollbackWindow: '1h',
      },
      acceptWarnings: ACCEPTED_BOTH_WAYS,
    });
    const move = async (killed: KilledMove, source: 'old' | 'new', target: 'old' | 'new') => {
      killer.begin({ ...killed, workflowId, table, source, target });
      if (killed === rollback) await killer.outlast(() => bench.hbase.rollBack(workflowId, 'test'));
      await waitFor(stage, workflowId, async (status) => {
        if (status.canCutOver) await approve(bench, status);
        return isOfferedFrom(target)(status);
      });
      expect(killer.listDue()).toEqual([]);
      await expectWritesBack(writer, killer.outages);
      await writer.fence();
      expect(await writer.check(sandbox.clusters[target])).toMatchObject({ lost: [], resurrected: [], unexpected: [] });
      await writer.unfence();
    };

    await waitFor(stage, workflowId, ({ canCutOver }) => canCutOver);
    await move(cutover, 'old', 'new');
    await move(rollback, 'new', 'old');
    await expectNothingLeft(bench, workflowId);
    expect((await writer.readPauses()).map(({ to }) => to)).toEqual(['new', 'old']);
  });
}

/** The source stays reachable, so that its steps follow at once and its servers can be killed too. */
export function defineKilledFailoverTests(): void {
  const stage = useStage();

  for (const killed of SAMPLE.filter(({ move }) => move === 'failover')) {
    test(`only named writes are lost by kills in a ${describeKills(killed)}`, LIMIT, async () => {
      const { sandbox, bench, killer } = stage;
      const name = newNamespace();
      const table = `${name}:t`;
      await using writer = await startTraffic(bench, [{ name: table, regions: 3, rows: 300 }], { name, rate: 20 });
      const request = { source: 'old', target: 'new', tables: [table], name, acceptWarnings: ACCEPTED_BOTH_WAYS };
      const { workflowId } = await bench.hbase.startReplication(request);
      await waitFor(stage, workflowId, ({ phase }) => phase === 'replicating');

      killer.begin({ ...killed, workflowId, table, source: 'old', target: 'new' });
      await killer.outlast(() => bench.hbase.failOver(workflowId, { by: 'test', switchClients: 'switch-writers' }));
      const asked = await waitFor(stage, workflowId, ({ failover }) => failover !== undefined);
      await killer.outlast(() => bench.hbase.failOver(workflowId, { by: 'test', digest: asked.failover!.digest }));
      const secured = await waitFor(
        stage,
        workflowId,
        ({ phase, leaks }) => phase === 'failed-over' && leaks !== undefined,
      );
      expect(killer.listDue()).toEqual([]);
      await expectWritesBack(writer, killer.outages);
      await writer.stop();
      await expectOnlyNamedWritesLost({ writer, failover: secured.failover!, ...sandbox.clusters }, 'new');
      await expectNothingLeft(bench, workflowId);
    });
  }
}

/** No one sends `resume` or `retry` here: a run has to continue by itself. */
function waitFor(
  { bench, killer }: Stage,
  workflowId: string,
  is: (status: MigrationStatus) => boolean | Promise<boolean>,
) {
  let last: MigrationStatus | undefined;
  const look = async () => {
    last = await bench.hbase.readStatus(workflowId);
    return (await is(last)) ? last : undefined;
  };
  const describe = () => JSON.stringify({ ...last, findings: undefined }, null, 1);
  return waitUntil(() => killer.outlast(look), { what: 'the run', timeoutMs: 480_000, pollMs: 250, describe });
}

async function approve({ hbase }: OwnBench, { workflowId, evidenceDigest }: MigrationStatus) {
  try {
    await hbase.approveCutover(workflowId, { by: 'test', digest: evidenceDigest! });
  } catch (error) {
    // The gate can close again between the status and the approval.
    if (!(error instanceof Failure && error.code === 'message.refused')) throw error;
  }
}

/** The bound counts from the first refusal. If no guard could help, it counts from the victim's recovery. */
async function expectWritesBack(writer: StartedWriter, outages: Outage[]) {
  await writer.waitForAcknowledged(20, MAX_WRITE_PAUSE_MS);
  const excuses = outages.filter(({ victim, isAtOrPastMark }) => isAtOrPastMark || victim.startsWith('source '));
  for (const { fromMs, untilMs = Infinity, messages } of await writer.readRefusals()) {
    const recoveries = excuses.filter((outage) => outage.fromMs <= untilMs).map((outage) => outage.untilMs);
    const what = `refused from ${new Date(fromMs).toISOString()}: ${messages.join('; ')}`;
    expect(untilMs - Math.max(fromMs, ...recoveries), what).toBeLessThanOrEqual(MAX_WRITE_PAUSE_MS);
  }
}

async function expectNothingLeft(bench: OwnBench, workflowId: string) {
  await bench.hbase.completeMigration(workflowId, 'test');
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  expect(await bench.findNewLeaks()).toEqual([]);
}
