/** Finds the servers of both clusters that hang, for display. No decision depends on it. */
import { Failure } from '../../../workflows/contract/failure.ts';
import type { ClusterName } from '../../../workflows/contract/names.ts';
import { listSilentServers } from '../../facts/silent-servers.ts';
import { withProgress } from '../../step/context.ts';
import type { RunWatch } from './watch-looks.ts';

/** A master gives such a server up after about 90 s. */
const EVERY_MS = 20_000;

export async function keepFindingSilentServers(
  watch: RunWatch,
  { cluster, pause }: { cluster: ClusterName; pause: (ms: number) => Promise<void> },
): Promise<never> {
  for (;;) {
    await pause(EVERY_MS);
    const servers = await listOrLog(watch, cluster);
    if (servers.length > 0 || watch.silentServers) watch.silentServers = { ...watch.silentServers, [cluster]: servers };
  }
}

/** A cluster that cannot be asked at all is reported by the other looks. */
async function listOrLog({ world: { ctx, deps } }: RunWatch, name: ClusterName): Promise<string[]> {
  try {
    // Progress of its own would replace the figures of the watch.
    const quiet = withProgress(ctx, () => undefined);
    return await listSilentServers(await deps.cluster(name), quiet);
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof Failure)) throw error;
    ctx.log(`the servers of ${name} were not asked: ${error.message}`);
    return [];
  }
}
