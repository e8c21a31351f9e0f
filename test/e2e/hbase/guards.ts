import { loadAgentScript } from '../../../activities/hbase/agent-script.ts';
import { JRUBY } from '../../../activities/hbase/jruby.ts';
import type { FenceGuardOrder, FenceGuardSettings } from '../../../activities/jobs/jobs.ts';
import type { RemoteChannel } from '../../../activities/ssh/exec.ts';
import type { Gateway } from '../../../activities/ssh/gateway.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';

/** A fence guard without the launcher: its own program on a gateway. */
export interface Guard {
  folder: string;
  /** As the launcher does it. */
  arm(order: Omit<FenceGuardOrder, 'epoch' | 'resultPath'>): Promise<void>;
  markPath: string;
  exit: RemoteChannel['exit'];
  log(): string;
}

export interface GuardHome {
  gateway: Gateway;
  /** On the gateway, and on HDFS for the mark. It must be new: an order that a killed test has left would arm the next guard. */
  folder: string;
}

export type GuardTask = Omit<FenceGuardOrder, 'epoch' | 'markPath' | 'resultPath'>;

export const LONG = { idleMs: 600_000, mostMs: 600_000 };
let started = 0;

export async function startArmedGuard(home: GuardHome, order: GuardTask): Promise<Guard> {
  const guard = await startWarmGuard(home, { warm: LONG, tables: order.tables });
  await guard.arm({ ...order, markPath: guard.markPath });
  return guard;
}

export async function startWarmGuard(
  { gateway, folder }: GuardHome,
  settings: Omit<FenceGuardSettings, 'runId'>,
): Promise<Guard> {
  const markPath = `${folder}/mark-1.json`;
  const own = `${folder}/${(started += 1)}`;
  const script = loadAgentScript('guard');
  const scriptPath = `${own}/${script.fileName}`;
  await gateway.upload({ path: scriptPath, content: script.content, mode: 0o600 });
  const content = JSON.stringify({ runId: 'r1', ...settings });
  await gateway.upload({ path: `${own}/settings.json`, content, mode: 0o600 });
  const argv = [gateway.cluster.programs.hbase, ...JRUBY, scriptPath, `${own}/settings.json`];
  const channel = await gateway.open(argv);
  let [out, trouble] = ['', ''];
  channel.stdout.on('data', (data: Buffer) => (out += data.toString()));
  channel.stderr.on('data', (data: Buffer) => (trouble = (trouble + data.toString()).slice(-2000)));
  const untilSays = (line: string) =>
    waitUntil(() => out.includes(line) || undefined, {
      what: `${line} of the guard`,
      timeoutMs: 120_000,
      describe: () => out + trouble,
    });
  await untilSays('GUARD WARM');
  const arm: Guard['arm'] = async (told) => {
    const order = { epoch: 1, resultPath: `${own}/result`, ...told };
    await gateway.upload({ path: `${own}/order`, content: JSON.stringify(order), mode: 0o600 });
    await untilSays('GUARD READY 1');
  };
  return { folder: own, markPath, arm, exit: channel.exit, log: () => out };
}
