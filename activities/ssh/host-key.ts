import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { Failure } from '../../workflows/contract/failure.ts';
import { describeFileError } from '../inventory/file-error.ts';
import type { SshTarget } from '../inventory/inventory.ts';
import {
  findKnownHosts,
  formatFingerprint,
  formatKnownHostName,
  parseKnownHosts,
  parsePinnedKey,
  toHostKey,
  type HostKey,
} from '../inventory/known-hosts.ts';
import { decodeText } from '../inventory/text-file.ts';
import { parseCertificate } from './certificate.ts';

/** What is known of one host's keys before it is contacted. */
export interface HostKeyPolicy {
  accepted: HostKey[];
  /** As in OpenSSH, revoking a certificate also revokes its key. */
  revoked: HostKey[];
  /** The certificate authorities that are trusted for this host. */
  authorities: HostKey[];
  /** A sentence on why none of the authorities has certified a key of this host. */
  uncertified?: string;
  /** Name of the file or field that has the accepted keys, for messages. */
  source: string;
}

/**
 * Reads the pinned keys and a known_hosts file. That file is `knownHostsFile` if set. Otherwise it is
 * `~/.ssh/known_hosts`, which is read only if no key is pinned.
 */
export async function readHostKeyPolicy(target: SshTarget): Promise<HostKeyPolicy> {
  const pinned = target.hostKeys.map(parsePinnedKey).filter((key) => key !== undefined);
  const file = target.knownHostsFile ?? (pinned.length === 0 ? join(homedir(), '.ssh', 'known_hosts') : undefined);
  const known =
    file === undefined ? [] : findKnownHosts(parseKnownHosts(await readKnownHosts(file, target)), toKnownHost(target));
  const { key = [], revoked = [], authority = [] } = Object.groupBy(known, ({ role }) => role);
  return {
    accepted: [...pinned, ...key],
    revoked: revoked.map((one) => parseCertificate(Buffer.from(one.base64, 'base64'))?.key ?? one),
    authorities: authority,
    source: file ?? '"hostKeys" of the clusters file',
  };
}

/** The host as known_hosts and certificates name it. OpenSSH writes an alias without a port, as it does for port 22. */
export function toKnownHost({ host, port, hostKeyAlias }: SshTarget): { host: string; port: number } {
  return hostKeyAlias === undefined ? { host, port } : { host: hostKeyAlias, port: 22 };
}

/**
 * Treats an absent file as empty. An unreadable file is an error, since it would otherwise look as if the host were
 * unknown.
 */
async function readKnownHosts(file: string, target: SshTarget): Promise<string> {
  try {
    return decodeText(await readFile(file));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw new Failure(
      'ssh.host-key',
      `Cannot read the known_hosts file ${file}: ${describeFileError(error)}.`,
      { host: target.host },
      { cause: error },
    );
  }
}

/**
 * Returns undefined if the host's key is trusted. Otherwise the failure has the exact line that would make it trusted.
 */
export function judgeHostKey(
  blob: Buffer,
  { target, policy }: { target: SshTarget; policy: HostKeyPolicy },
): Failure | undefined {
  const key = toHostKey(blob);
  const isShown = (known: HostKey): boolean => known.base64 === key.base64;
  if (policy.revoked.some(isShown)) return refuse('is revoked in', { key, target, policy });
  if (policy.accepted.some(isShown)) return undefined;
  const changed = policy.accepted.some((known) => known.type === key.type);
  return refuse(changed ? 'is NOT the one known from' : 'is not known from', { key, target, policy });
}

function refuse(
  verdict: string,
  { key, target, policy }: { key: HostKey; target: SshTarget; policy: HostKeyPolicy },
): Failure {
  const known = toKnownHost(target);
  const name = formatKnownHostName(known.host, known.port);
  const line = `${key.type} ${key.base64}`;
  const message =
    `${target.host}:${target.port} showed the ${key.type} host key ${formatFingerprint(key)}, which ${verdict} ${policy.source}. ` +
    (policy.uncertified === undefined ? '' : `${policy.uncertified} `) +
    `Compare the fingerprint with the host (ssh-keygen -lf /etc/ssh/ssh_host_*_key.pub); ` +
    `if it is right, add to "hostKeys": "${line}", or to known_hosts: "${name} ${line}".`;
  return new Failure('ssh.host-key', message, { host: target.host });
}

/** Every type this client can check, strongest first. */
const HOST_KEY_TYPES = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'rsa-sha2-512',
  'rsa-sha2-256',
] as const;
type HostKeyAlgorithm = (typeof HOST_KEY_TYPES)[number];

/** Key exchanges and signatures with SHA-1, which ssh2 and OpenSSH 8.8 and later omit by default. */
export const LEGACY_KEY_EXCHANGES = ['diffie-hellman-group-exchange-sha1', 'diffie-hellman-group14-sha1'] as const;
const LEGACY_HOST_KEY = 'ssh-rsa';

/**
 * Puts the key types that we already trust for this host first. A host has keys of several types, and would otherwise
 * show one that we do not know, and be refused.
 */
export function orderHostKeyAlgorithms(
  policy: HostKeyPolicy,
  { legacyAlgorithms = false }: Pick<SshTarget, 'legacyAlgorithms'>,
): (HostKeyAlgorithm | typeof LEGACY_HOST_KEY)[] {
  const types = new Set(
    policy.accepted.flatMap((key) => (key.type === 'ssh-rsa' ? ['rsa-sha2-512', 'rsa-sha2-256'] : [key.type])),
  );
  const known = [...HOST_KEY_TYPES].sort((a, b) => Number(types.has(b)) - Number(types.has(a)));
  return legacyAlgorithms ? [...known, LEGACY_HOST_KEY] : known;
}
