import type { ClusterFacts } from '../hbase/cluster.ts';
import type { Endpoint } from '../hbase/surroundings.ts';

/**
 * Every address to which the source's servers connect for replication: the target's ZooKeeper, master and region
 * servers.
 */
export function toShippingEndpoints(
  clusterKey: string,
  { activeMaster, liveServers }: Pick<ClusterFacts, 'activeMaster' | 'liveServers'>,
): Endpoint[] {
  return [...parseQuorum(clusterKey), ...[activeMaster, ...liveServers].flatMap(parseServerName)];
}

/**
 * Hosts of `host[:port],…[/chroot]:clientPort:/znode`; a host without a port has the client port. ZooKeeper takes blanks
 * around a host, and a chroot behind the last one.
 */
export function parseQuorum(clusterKey: string): Endpoint[] {
  const { hosts, clientPort } = splitClusterKey(clusterKey);
  return parseAddresses(hosts, clientPort);
}

/** `host[:port],…` */
export function parseAddresses(addresses: string, defaultPort = ''): Endpoint[] {
  return addresses.split(',').flatMap((text) => {
    const [host = '', port = defaultPort] = text.split(':');
    return host === '' ? [] : [{ host, port: Number(port) }];
  });
}

function splitClusterKey(clusterKey: string) {
  const key = /^(?<hosts>[^/]*)(?<chroot>\/[^:]*)?:(?<clientPort>\d+):(?<znode>\/[^:]*)$/;
  const {
    hosts = '',
    chroot = '',
    clientPort = '',
    znode = '',
  } = key.exec(clusterKey.replace(/\s/g, ''))?.groups ?? {};
  return { hosts, clientPort, znode: `${chroot}${znode}` };
}

/** `host,port,start time`, as HBase names a server; nothing for no server. */
export function parseServerName(name: string): Endpoint[] {
  const [host = '', port = ''] = name.split(',');
  return host === '' || !/^\d+$/.test(port) ? [] : [{ host, port: Number(port) }];
}

/** One cluster has several spellings: `b,a:2181:/hbase` is `a:2181,b:2181:2181:/hbase`. */
export function isSameCluster(one: string, other: string): boolean {
  return one !== '' && toCanonicalKey(one) === toCanonicalKey(other);
}

function toCanonicalKey(clusterKey: string): string {
  const servers = parseQuorum(clusterKey).map(({ host, port }) => `${host.toLowerCase()}:${port}`);
  const { znode } = splitClusterKey(clusterKey);
  return servers.length === 0 ? clusterKey : `${servers.toSorted().join(',')}:${znode}`;
}
