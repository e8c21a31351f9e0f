import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { type SandboxOptions, startSandbox, type StartedWriter } from '../../../sandbox/index.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openPlainClient } from '../plain-client.ts';
import { ACCEPTED, listRunningSteps, openBench, startTraffic, waitForStatus } from '../support.ts';
import { withCopyJobs } from '../with-copy-jobs.ts';
import type { Profile } from './profile-tests.ts';

/** The default of `maxWritePause`. */
export const MAX_WRITE_PAUSE_MS = 30_000;
/** With HBase's default timings a dead server is noticed after 90 s, and its queues are taken over a minute later. */
export const SLOW_MS = 420_000;

/** Starts the profile `hosts` for the file. */
export function useHosts(options: Pick<SandboxOptions, 'hbaseSite'> = {}): Profile {
  const profile = {} as Profile;
  beforeAll(async () => {
    profile.sandbox = await startSandbox({ like: 'hosts', pinnedTemporal: true, ...options });
    profile.bench = await openBench(await withCopyJobs(profile.sandbox.description), 'profile');
  });
  afterEach(() => profile.sandbox.links!.healLinks());
  afterAll(async () => {
    await profile.bench?.[Symbol.asyncDispose]();
    await profile.sandbox?.stop();
  });
  return profile;
}

export interface LiveMigration extends AsyncDisposable {
  workflowId: string;
  table: string;
  writer: StartedWriter;
  until(what: string, is: (status: MigrationStatus) => boolean, timeoutMs?: number): Promise<MigrationStatus>;
  untilStep(step: string): Promise<void>;
  /** Waits for the gate, and returns the number of the attempt that it has approved. */
  approve(): Promise<number>;
  /** Waits for the end, and judges the target by the writer's ledger. */
  expectNothingLost(): Promise<void>;
  /** Judges tables that the writer does not know by HBase's own shell. */
  expectSameCells(tables: string[]): Promise<void>;
}

export async function startLiveMigration(
  { bench, sandbox }: Profile,
  otherTables: string[] = [],
  {
    copy,
    maxWritePause,
  }: { copy?: { parallelTables: number; mappers: number; bandwidthMb: number }; maxWritePause?: string } = {},
): Promise<LiveMigration> {
  const name = newNamespace();
  const table = `${name}:t`;
  const writer = await startTraffic(bench, [{ name: table, regions: 6, rows: 600 }], { name, rate: 30 });
  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: [table, ...otherTables],
    name,
    copy,
    cutover: { switchClients: 'switch-writers', maxWritePause },
    acceptWarnings: ACCEPTED,
  });
  const until: LiveMigration['until'] = (what, is, timeoutMs = SLOW_MS) =>
    waitForStatus(bench, workflowId, { what, is, timeoutMs });
  let approvedEpoch = 0;
  return {
    workflowId,
    table,
    writer,
    until,
    async untilStep(step) {
      const isRunning = async () => (await listRunningSteps(bench, workflowId)).includes(step) || undefined;
      const describe = async () => JSON.stringify(await bench.hbase.readStatus(workflowId));
      await waitUntil(isRunning, { what: step, timeoutMs: SLOW_MS, describe });
    },
    async approve() {
      const gate = await until('the gate', ({ canCutOver, blockers }) => canCutOver && blockers.length === 1);
      await bench.hbase.approveCutover(workflowId, { by: 'test', digest: gate.evidenceDigest! });
      approvedEpoch = gate.cutovers.length + 1;
      return approvedEpoch;
    },
    async expectNothingLost() {
      // After a failed attempt the run would wait at its gate until the test's time is over.
      const { cutovers } = await until(
        'the decision',
        (status) => status.cutovers[approvedEpoch - 1]?.outcome !== undefined,
      );
      expect(cutovers.at(-1)?.outcome, cutovers.at(-1)?.failure?.message).toBe('cut-over');
      expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
      await writer.waitForAcknowledged(20);
      await writer.stop();
      expect(await writer.check(sandbox.clusters.new)).toMatchObject({ lost: [], resurrected: [], unexpected: [] });
      expect(await bench.findNewLeaks()).toEqual([]);
    },
    expectSameCells: (tables) => expectSameCells(sandbox.clusters, tables),
    [Symbol.asyncDispose]: () => writer.stop(),
  };
}

async function expectSameCells(clusters: Profile['sandbox']['clusters'], tables: string[]) {
  await using onOld = openPlainClient(clusters.old);
  await using onNew = openPlainClient(clusters.new);
  for (const table of tables) expect(await onNew.readCells(table)).toEqual(await onOld.readMovedCells(table));
}
