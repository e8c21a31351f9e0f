/**
 * Clients' writes wait for every round trip of a cutover. The cutover's steps make one call for each table or WAL, so
 * this file joins simultaneous calls of the same verb into one request to the agent.
 */
import { type Batchable, type BatchAnswer, type BatchVerb, callAlone } from '../hbase/batch-verbs.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { StepContext } from './context.ts';
import type { StepWorld } from './define-step.ts';

const MAX_CALLS = 250;
/** `MAX_WAL_BYTES` and `MAX_ROWS` limit a joined request, so that its reply stays at a few MB. */
const MAX_WAL_BYTES = 16 * 1024 ** 2;
const MAX_ROWS = 2_000;

const batching = new WeakSet<HBaseCluster>();

/**
 * How many calls a step should make at once. If the cluster joins its calls into batches, there is no limit, since the
 * agent limits its own threads. Otherwise the limit is `usual`.
 */
export function getCallsAtOnce(cluster: HBaseCluster, usual: number): number {
  return batching.has(cluster) ? Number.POSITIVE_INFINITY : usual;
}

/**
 * Returns dependencies whose clusters and run records join their calls. Use the result for one attempt of a step only.
 */
export function withBatching({ ctx, deps }: StepWorld): StepWorld {
  const clusters = new Map<string, Promise<HBaseCluster>>();
  const cluster = (name: string): Promise<HBaseCluster> =>
    clusters.getOrInsertComputed(name, () => deps.cluster(name).then((plain) => toBatching(plain, ctx)));
  const runs: StepWorld['deps']['runs'] = async (name) => {
    const [records, { files }] = await Promise.all([deps.runs(name), cluster(name)]);
    return records.through(files);
  };
  return { ctx, deps: { ...deps, cluster, runs } };
}

function toBatching(cluster: HBaseCluster, ctx: StepContext): HBaseCluster {
  const place = { cluster, ctx };
  const joined: HBaseCluster = {
    ...cluster,
    readTable: join(place, 'readTable'),
    isTableEnabled: join(place, 'isTableEnabled'),
    probeHold: join(place, 'probeHold'),
    digestRange: join(place, 'digestRange'),
    digestRows: join(place, 'digestRows', ({ rows }) => (rows?.length ?? MAX_ROWS) / MAX_ROWS),
    readWalRows: join(place, 'readWalRows', ({ bytes }) => bytes / MAX_WAL_BYTES),
    files: {
      ...cluster.files,
      create: join(place, 'files.create'),
      read: join(place, 'files.read'),
      list: join(place, 'files.list'),
    },
  };
  batching.add(joined);
  return joined;
}

interface Batch<V extends BatchVerb> {
  calls: Parameters<Batchable[V]>[];
  /** How full the batch is, from 0 to 1. */
  share: number;
  outcomes: Promise<PromiseSettledResult<BatchAnswer<V>>[]>;
}

/** @param toShare returns the fraction of a batch's capacity that one call uses. */
function join<V extends BatchVerb>(
  { cluster, ctx }: { cluster: HBaseCluster; ctx: StepContext },
  verb: V,
  toShare: (...args: Parameters<Batchable[V]>) => number = () => 0,
): (...args: Parameters<Batchable[V]>) => Promise<BatchAnswer<V>> {
  let open: Batch<V> | undefined;

  async function sendSoon(calls: Batch<V>['calls']): Batch<V>['outcomes'] {
    try {
      // A zero timer fires only after all other tasks that are ready have run, so their calls can still join this
      // batch.
      await ctx.sleep(0);
    } finally {
      if (open?.calls === calls) open = undefined;
    }
    if (calls.length > 1) return cluster.batch(verb, calls);
    return Promise.allSettled(calls.map((args) => callAlone(cluster, verb, args)));
  }

  return async (...args): Promise<BatchAnswer<V>> => {
    const share = Math.max(toShare(...args), 1 / MAX_CALLS);
    if (open === undefined || open.share + share > 1) {
      const calls: Batch<V>['calls'] = [];
      open = { calls, share: 0, outcomes: sendSoon(calls) };
    }
    open.share += share;
    const at = open.calls.push(args) - 1;
    const outcome = (await open.outcomes)[at]!;
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  };
}
