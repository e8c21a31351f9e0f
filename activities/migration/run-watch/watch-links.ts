import { Failure } from '../../../workflows/contract/failure.ts';
import type { WatchedLink, WatchEvent, WatchRunInput } from '../../../workflows/contract/migration/run-watch.ts';
import type { ClusterName } from '../../../workflows/contract/names.ts';
import type { Side } from '../../../workflows/contract/run.ts';
import { namePorts } from '../../facts/closed-ports.ts';
import { parseQuorum } from '../../facts/endpoints.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import type { StepWorld } from '../../step/define-step.ts';

/** A link is reported when it is broken at two checks in a row. */
export const LINKS_EVERY_MS = 15_000;

export interface LinksWatch {
  input: Pick<WatchRunInput, 'links' | 'seen'>;
  world: StepWorld;
  /** Keys of the links that were broken at the last check. */
  brokenLinks: Set<string>;
}

export interface ServersWatch extends Pick<LinksWatch, 'input' | 'world'> {
  withoutServersSinceMs: Map<Side, number>;
}

/** Reports which network link is broken. A step that depends on the link sees only timeouts. */
export async function watchLinks(watch: LinksWatch): Promise<WatchEvent[]> {
  const { links, seen } = watch.input;
  const found = (await Promise.all(links.map((link) => checkLink(link, watch.world)))).flat();
  const broken = [...new Map(found.map((event) => [event.key, event])).values()];
  const lasting = broken.filter(({ key }) => watch.brokenLinks.has(key) || seen.includes(key));
  watch.brokenLinks = new Set(broken.map(({ key }) => key));
  return lasting;
}

/** Reports a cluster without region servers. Its master still responds, but nothing can be shipped or compared. */
export function watchServers(
  { input, world, withoutServersSinceMs: since }: ServersWatch,
  { side, cluster }: { side: Side; cluster: ClusterName },
  liveServers: number,
): WatchEvent[] {
  const [key, nowMs] = [`no-servers:${side}`, world.ctx.nowMs()];
  const sinceMs = since.get(side) ?? nowMs;
  since.delete(side);
  if (liveServers > 0) return [];
  since.set(side, sinceMs);
  const isLasting = nowMs - sinceMs >= LINKS_EVERY_MS || input.seen.includes(key);
  return isLasting ? [{ key, kind: 'link', message: `No region server of ${cluster} is running.` }] : [];
}

async function checkLink({ from, to, clusterKey }: WatchedLink, { deps }: StepWorld): Promise<WatchEvent[]> {
  try {
    const closed = await findClosedQuorum(await deps.cluster(from), clusterKey);
    if (closed === undefined) return [];
    const message = `The gateway of ${from} does not reach ${to}: no ZooKeeper answers, at ${closed}.`;
    return [{ key: `link:${from}:${to}`, kind: 'link', message }];
  } catch (error) {
    if (!(error instanceof Failure) || (error.code !== 'ssh.unreachable' && error.code !== 'ssh.failed')) throw error;
    return [
      {
        key: `link:${from}`,
        kind: 'link',
        message: `The worker does not reach the gateway of ${from}: ${error.message}.`,
      },
    ];
  }
}

/** Probes the other members of the quorum only if the first does not answer, since ZooKeeper logs each connection. */
async function findClosedQuorum(gateway: HBaseCluster, clusterKey: string): Promise<string | undefined> {
  const quorum = parseQuorum(clusterKey);
  const probed = await gateway.probePorts(quorum.slice(0, 1));
  const isClosed = (): boolean => probed.length > 0 && probed.every(({ why }) => why !== undefined);
  if (isClosed() && quorum.length > 1) probed.push(...(await gateway.probePorts(quorum.slice(1))));
  return isClosed() ? namePorts(probed) : undefined;
}
