/** The fence `hold` and its redirect, whose coprocessors run in the source's servers. docs/internals/hold.md has the design. */
import type { ClusterName, RunId } from '../names.ts';

export const META_TABLE = 'hbase:meta';

/** A client that has looked up a table on the cluster that the table has left. */
export interface RedirectedClient {
  address: string;
  user: string;
  /** ISO time of its last look-up. A client asks again only when a region has moved. */
  lastSeenAt: string;
}

export interface SeenRedirect {
  /** The newest first. */
  clients: RedirectedClient[];
  /** Why clients may not find the tables now. */
  problem?: string | undefined;
}

/** The source answers look-ups of the wave with the regions of the target. */
export interface RedirectStatus extends SeenRedirect {
  from: ClusterName;
  to: ClusterName;
  /** ISO time of the cutover. */
  since: string;
  /** ISO time at which `clients` was read. */
  asOf: string;
  /** Who has said that no client needs it any more. Its coprocessors are being removed then. */
  endedBy?: string;
}

/** The status keeps only the newest, since each run of the workflow gets it as input. */
const MOST_CLIENTS = 200;

/** A hold has a run record of its own, since a redirect outlasts its cutover. All moves of a workflow share it. */
export function toHoldId({ runId, firstRunId = runId }: { runId: RunId; firstRunId?: string }): RunId {
  return `h${firstRunId.replaceAll('-', '').slice(-9)}`;
}

/** The redirect rests while `changeCutover` has chosen another fence. */
export function wantsRedirect({ fence, redirect }: { fence: string; redirect?: boolean | undefined }): boolean {
  return fence === 'hold' && redirect === true;
}

export function mergeClients(...lists: RedirectedClient[][]): RedirectedClient[] {
  const oldestFirst = lists.flat().toSorted((a, b) => Date.parse(a.lastSeenAt) - Date.parse(b.lastSeenAt));
  const newest = new Map(oldestFirst.map((client) => [`${client.address} ${client.user}`, client]));
  return oldestFirst
    .filter((client) => newest.get(`${client.address} ${client.user}`) === client)
    .toReversed()
    .slice(0, MOST_CLIENTS);
}

/** A headline, and a line for each of the newest clients. */
export function describeRedirect(redirect: RedirectStatus | undefined, mostClients: number): string[] {
  if (redirect === undefined) return [];
  const { from, to, clients, asOf, problem, endedBy } = redirect;
  if (endedBy !== undefined) return [`${endedBy} has ended the redirect from ${from} to ${to}; it is being removed`];
  const hidden = clients.length - mostClients;
  return [
    `${from} sends its clients to ${to} → when all are configured for ${to}, send clientsSwitched`,
    ...(problem === undefined ? [] : [`warning: ${problem}`]),
    `clients that have come by ${from} (as of ${asOf}):${clients.length === 0 ? ' none' : ''}`,
    ...clients
      .slice(0, mostClients)
      .map(({ address, user, lastSeenAt }) => `${address} as ${user}, last at ${lastSeenAt}`),
    ...(hidden > 0 ? [`and ${hidden} more, which status --json lists`] : []),
  ];
}
