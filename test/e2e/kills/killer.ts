import { appendFileSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import type { StartedSandbox } from '../../../sandbox/index.ts';
import { tell } from '../../support/tell.ts';
import { killAgents, killGuards } from '../faults/session-programs.ts';
import { openPlainClient } from '../plain-client.ts';
import { listRunningSteps, type OwnBench } from '../support.ts';
import type { Question } from './asking-worker.ts';
import { type Kill, type KilledMove, needsGuard, type Victim } from './sample.ts';
import { startAskingWorker, toLogFile } from './start-asking-worker.ts';

export interface Outage extends Kill {
  fromMs: number;
  untilMs: number;
  /** No guard gives writes back from the mark on. */
  isAtOrPastMark: boolean;
}

interface Hunt extends KilledMove {
  workflowId: string;
  table: string;
  source: 'old' | 'new';
  target: 'old' | 'new';
}

const PATIENT = { interval: 200, timeout: 180_000 };

/** Replaces the bench's worker. Each step that is due for a kill waits until the victim before it runs again. */
export async function startKiller(sandbox: StartedSandbox, bench: OwnBench) {
  const shells = { old: openPlainClient(sandbox.clusters.old), new: openPlainClient(sandbox.clusters.new) };
  const outages: Outage[] = [];
  let hunt: Hunt | undefined;
  let due: Kill[] = [];
  let striking: Kill | undefined;
  let recovery = Promise.resolve();
  const note = (text: string) => appendFileSync(toLogFile(bench), `${new Date().toISOString()} ${text}\n`);

  async function answer({ step, moment }: Question) {
    if (moment === 'inside') return strike(striking!);
    note(step);
    const [kill] = due;
    if (kill?.step !== step) return false;
    await recovery;
    if (!(await isMeant(hunt!, kill)) || due[0] !== kill) return false;
    striking = due.shift();
    recovery = new Promise((resolve, reject) => (settle = { resolve, reject }));
    if (step !== 'setMark' || !needsGuard(kill.victim)) return true;
    // A guard ends as soon as it reads the mark, so it is killed before the step writes that.
    await strike(kill);
    return false;
  }

  /** A step may have timed out while it waited, and a failed attempt runs some steps of the last stage too. */
  async function isMeant({ workflowId, move, kills }: Hunt, kill: Kill) {
    if (!(await listRunningSteps(bench, workflowId)).includes(kill.step)) return false;
    if (move === 'failover' || kill !== kills.at(-1)) return true;
    return (await bench.hbase.readStatus(workflowId)).cutovers.at(-1)?.outcome === 'cut-over';
  }

  let settle: { resolve: () => void; reject: (error: unknown) => void };

  async function strike(kill: Kill) {
    const { move, kills } = hunt!;
    const isAtOrPastMark = move === 'failover' || kills.indexOf(kill) >= 3;
    const outage = { ...kill, fromMs: Date.now(), untilMs: Infinity, isAtOrPastMark };
    outages.push(outage);
    note(`KILL ${kill.victim} in ${kill.step}`);
    const killed = Promise.withResolvers<void>();
    const recover = async () => {
      await VICTIMS[kill.victim](killed.resolve);
      outage.untilMs = Date.now();
      note(`BACK ${kill.victim}`);
    };
    void recover().then(settle.resolve, settle.reject).finally(killed.resolve);
    await killed.promise;
    return true;
  }

  async function waitUntilHealthy(cluster: 'old' | 'new') {
    const inTransition = 'plain_admin.getClusterMetrics.getRegionStatesInTransition.size';
    await expect.poll(() => shells[cluster].readCells(hunt!.table), PATIENT).not.toEqual([]);
    await expect.poll(() => shells[cluster].run(inTransition), PATIENT).toBe('0');
  }

  const killServer = (side: 'source' | 'target') => async (onKilled: () => void) => {
    const cluster = hunt![side];
    await sandbox.clusters[cluster].killRegionServer(1);
    onKilled();
    await sandbox.clusters[cluster].startRegionServer(1);
    await waitUntilHealthy(cluster);
  };
  const killMaster = (side: 'source' | 'target') => async (onKilled: () => void) => {
    const cluster = hunt![side];
    // The signal is sent before the first `await` of this call.
    const restarted = sandbox.clusters[cluster].restartMaster();
    onKilled();
    await restarted;
    await waitUntilHealthy(cluster);
  };
  const killSome = (kill: () => Promise<number>) => () => expect.poll(kill, PATIENT).toBeGreaterThan(0);

  /** Each kills, says so, and returns when its victim runs again. */
  const VICTIMS: Record<Victim, (onKilled: () => void) => Promise<void>> = {
    async worker() {
      await worker.kill();
      worker = await startAskingWorker(bench, answer);
    },
    agents: killSome(() => killAgents(sandbox.stateDir)),
    job: killSome(() => killGuards(sandbox.stateDir, 'supervisor')),
    guard: killSome(() => killGuards(sandbox.stateDir, 'program')),
    async sshd(onKilled) {
      const servers = [...sandbox.gateways.old, ...sandbox.gateways.new];
      await Promise.all(servers.map((server) => server.stop()));
      onKilled();
      await Promise.all(servers.map((server) => server.restart()));
    },
    async Temporal(onKilled) {
      await sandbox.temporal.kill();
      onKilled();
      await sandbox.temporal.restart();
    },
    'source region server': killServer('source'),
    'target region server': killServer('target'),
    'source master': killMaster('source'),
    'target master': killMaster('target'),
  };

  await bench.killWorker();
  let worker = await startAskingWorker(bench, answer);
  return {
    outages,
    begin(next: Hunt) {
      hunt = next;
      due = [...next.kills];
      const seen = readFileSync(toLogFile(bench)).length;
      tell(() => readFileSync(toLogFile(bench)).subarray(seen).toString());
    },
    listDue: () => due,
    /** Repeats a call to Temporal that an outage has ended. */
    async outlast<T>(call: () => Promise<T>): Promise<T> {
      for (;;) {
        await recovery;
        const before = recovery;
        try {
          return await call();
        } catch (error) {
          if (recovery === before) throw error;
        }
      }
    },
    async [Symbol.asyncDispose]() {
      due = [];
      await Promise.allSettled([recovery]);
      await Promise.all([worker.kill(), shells.old[Symbol.asyncDispose](), shells.new[Symbol.asyncDispose]()]);
    },
  };
}

export type Killer = Awaited<ReturnType<typeof startKiller>>;
