import { digestOf } from '../digest.ts';
import type { ClusterConfig, Inventory, NamedCommand, StorageRoot } from './inventory.ts';

/** What one run uses of the clusters file, by name. */
export interface InventoryUse {
  clusters: readonly string[];
  commands?: readonly (string | undefined)[];
  storageRoots?: readonly (string | undefined)[];
}

/** The clusters file as one worker has loaded it. */
export interface KnownInventory {
  readonly inventory: Inventory;
  /** The `digestCluster` of the cluster that has this name. */
  identify(cluster: string): Promise<string>;
}

/**
 * Digests the clusters, commands and roots that a run uses, e.g. `cluster new=5d41402abc4b2a76,command switch=…`. Each
 * worker of the run must get the same digests, although it may reach a cluster through another gateway. WARNING: the
 * result is stored in plans and histories.
 */
export async function digestUse(known: KnownInventory, use: InventoryUse): Promise<string> {
  const { commands, storageRoots } = known.inventory;
  const parts = [
    ...(await Promise.all(use.clusters.map(async (name) => toPart('cluster', name, await known.identify(name))))),
    ...toNames(use.commands).map((name) => toPart('command', name, digestCommand(commands.get(name)))),
    ...toNames(use.storageRoots).map((name) => toPart('root', name, digestRoot(storageRoots.get(name)))),
  ];
  return [...new Set(parts)].toSorted().join(PARTS);
}

/** Replaces the commands in a result of `digestUse`. */
export function withCommands({ commands }: Inventory, digest: string, names: InventoryUse['commands']): string {
  const others = digest.split(PARTS).filter((part) => !part.startsWith('command '));
  const parts = toNames(names).map((name) => toPart('command', name, digestCommand(commands.get(name))));
  return [...new Set([...others, ...parts])].toSorted().join(PARTS);
}

/**
 * Digests what identifies the cluster's HBase, its run records and the jobs on its gateways. Host names and keys are
 * left out, since workers may reach the cluster in different ways.
 */
export function digestCluster(
  { gateways, sudoUser, workDir }: ClusterConfig,
  seen: { clusterId: string; stateDir: string },
): string {
  const users = [...new Set(gateways.map(({ user }) => user))].toSorted();
  return digestValue({ ...seen, workDir, sudoUser, users });
}

/** The commands and roots whose definitions in this file differ from the digest `wanted`. */
export function findInventoryChanges({ commands, storageRoots }: Inventory, wanted: string): string[] {
  const isSame = (part: string): boolean => {
    const [kind, name = ''] = part.split(/[ =]/);
    if (kind === 'command') return part === toPart(kind, name, digestCommand(commands.get(name)));
    return kind !== 'root' || part === toPart(kind, name, digestRoot(storageRoots.get(name)));
  };
  const changed = wanted.split(PARTS).filter((part) => !isSame(part));
  return changed.map((part) => part.slice(0, part.indexOf(EQUALS)));
}

/**
 * Whether the cluster `name` has the same digest on this worker as in `wanted`, a result of `digestUse`. Also true if
 * `wanted` does not mention the cluster.
 */
export async function isSameEntry(known: KnownInventory, wanted: string, name: string): Promise<boolean> {
  const part = wanted.split(PARTS).find((one) => one.startsWith(toPart('cluster', name, '')));
  if (part === undefined) return true;
  return known.inventory.clusters.has(name) && part === toPart('cluster', name, await known.identify(name));
}

const PARTS = ',';
const EQUALS = '=';

function toPart(kind: 'cluster' | 'command' | 'root', name: string, digest: string): string {
  return `${kind} ${name}${EQUALS}${digest}`;
}

function digestCommand(command: NamedCommand | undefined): string {
  return digestValue(command && { ...command, timeoutMs: undefined });
}

function digestRoot(root: StorageRoot | undefined): string {
  return digestValue(root && { name: root.name, uri: root.uri });
}

function digestValue(value: object | undefined): string {
  return value === undefined ? 'absent' : digestOf(value).slice(0, 16);
}

function toNames(names: readonly (string | undefined)[] = []): string[] {
  return names.filter((name) => name !== undefined);
}
