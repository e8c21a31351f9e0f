import type { ClusterName } from '../../workflows/contract/names.ts';
import type { AlertInput, ClusterInput, CommandInput, CopierChoice } from './schema.ts';

/** How one host is reached. Secrets are references: a file, an environment variable, or the user's ssh agent. */
export interface SshTarget {
  host: string;
  port: number;
  user: string;
  keyFile?: string;
  /** OpenSSH certificate of that key. @default `<keyFile>-cert.pub`, if it exists */
  certificateFile?: string;
  /** Environment variable of the worker that holds the key's passphrase. */
  passphraseEnv?: string;
  /** Environment variable of the worker that holds the password. */
  passwordEnv?: string;
  /** Use the agent at `SSH_AUTH_SOCK`. */
  useAgent?: boolean;
  /** Socket of that agent, in place of `SSH_AUTH_SOCK`. */
  agentSocket?: string;
  /** Pinned host keys, `ssh-ed25519 AAAA…`; checked before the known_hosts file. */
  hostKeys: string[];
  knownHostsFile?: string;
  /** Name of the host in known_hosts and in its certificate, in place of `host` and `port`. */
  hostKeyAlias?: string;
  /** Also accepts algorithms that rely on SHA-1, for hosts that support nothing newer. */
  legacyAlgorithms?: boolean;
  jump?: SshTarget;
}

/** One cluster of the clusters file, checked and with all defaults (docs/inventory.md). */
export interface ClusterConfig extends Omit<ClusterInput, 'ssh'> {
  name: ClusterName;
  /** Gateway hosts in order of preference; all are edge hosts of the same cluster. */
  gateways: SshTarget[];
}

/** A program that workflows may run by name only. */
export interface NamedCommand extends WithLimit<CommandInput> {
  name: string;
}

export interface StorageRoot {
  name: string;
  /** Any Hadoop file system URI, outside every `hbase.rootdir`. */
  uri: string;
  /** The root's location, such as a data centre. A cluster has the same field. */
  site?: string;
  /** The program that copies folders into and out of the root. @default that of the cluster */
  copier?: CopierChoice;
  /** Each backup ends with an HDFS snapshot of the root. */
  protect?: 'hdfsSnapshots';
  /** The storage refuses to delete a file for this long after it was written. */
  lockMs?: number;
  /** How long a backup's audit events are kept after the backup has expired. @default for ever */
  auditMs?: number;
  /** Applies only to WALs that are archived from now on. @default none */
  walCompression?: 'gzip';
}

/** Receiver of alerts: a webhook, a command on the worker's host, or both. Secrets are given by reference. */
export interface AlertTarget {
  name: string;
  webhook?: AlertWebhook;
  command?: AlertCommand;
}

export type AlertWebhook = WithLimit<NonNullable<AlertInput['webhook']>>;
export type AlertCommand = WithLimit<NonNullable<AlertInput['command']>>;

/** Renames the file's `timeout` to `timeoutMs`, so that the parsed number shows its unit. */
export type WithLimit<Input extends Pick<CommandInput, 'timeout'>> = Omit<Input, 'timeout'> & { timeoutMs: number };

/** The clusters file, loaded. */
export interface Inventory {
  file: string;
  clusters: Map<ClusterName, ClusterConfig>;
  commands: Map<string, NamedCommand>;
  storageRoots: Map<string, StorageRoot>;
  alerts: Map<string, AlertTarget>;
}
