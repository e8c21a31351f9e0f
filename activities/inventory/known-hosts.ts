import { createHash, createHmac } from 'node:crypto';

/** A host key in SSH's wire format: type and blob. */
export interface HostKey {
  type: string;
  /** Base64 of the public key blob. */
  base64: string;
}

export interface KnownHostEntry extends HostKey {
  /** Comma-separated patterns, or one hashed name. */
  hosts: string;
  /** With the role `authority`, the key signs the certificates of these hosts. */
  role: 'key' | 'authority' | 'revoked';
}

/** Reads the type from a public key blob: a length-prefixed string (RFC 4253 §6.6). */
export function toHostKey(blob: Buffer): HostKey {
  const length = blob.length >= 4 ? blob.readUInt32BE(0) : 0;
  return { type: blob.subarray(4, 4 + length).toString('latin1'), base64: blob.toString('base64') };
}

/** `SHA256:…` as `ssh-keygen -l` prints it. */
export function formatFingerprint(key: HostKey): string {
  const digest = createHash('sha256').update(Buffer.from(key.base64, 'base64')).digest('base64');
  return `SHA256:${digest.replace(/=+$/, '')}`;
}

/** Parses a pinned key `ssh-ed25519 AAAA… [comment]`. Returns undefined if the text is not a key. */
export function parsePinnedKey(text: string): HostKey | undefined {
  const [type, base64] = text.trim().split(/\s+/);
  if (type === undefined || base64 === undefined) return undefined;
  const key = toHostKey(Buffer.from(base64, 'base64'));
  return key.type === type ? key : undefined;
}

const ROLES: Partial<Record<string, KnownHostEntry['role']>> = {
  '@cert-authority': 'authority',
  '@revoked': 'revoked',
};

/** Parses a known_hosts file (sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT"). Lines that cannot be read are skipped, as OpenSSH does. */
export function parseKnownHosts(text: string): KnownHostEntry[] {
  return text.split('\n').flatMap((line) => {
    const words = line.trim().split(/\s+/);
    if (words[0] === undefined || words[0] === '' || words[0].startsWith('#')) return [];
    const role = words[0].startsWith('@') ? ROLES[words.shift() ?? ''] : 'key';
    const [hosts, ...rest] = words;
    const key = parsePinnedKey(rest.join(' '));
    if (hosts === undefined || key === undefined || role === undefined) return [];
    return [{ hosts, ...key, role }];
  });
}

/** How known_hosts names a host: the port is only written when it is not 22. */
export function formatKnownHostName(host: string, port: number): string {
  return port === 22 ? host : `[${host}]:${port}`;
}

/** Entries of a host, plain, by pattern or hashed. */
export function findKnownHosts(
  entries: KnownHostEntry[],
  { host, port }: { host: string; port: number },
): KnownHostEntry[] {
  const bare = host.toLowerCase();
  const matches = ({ hosts }: KnownHostEntry, name: string): boolean =>
    hosts.startsWith('|') ? matchesHash(hosts, name) : matchesList(hosts, name);
  // As in OpenSSH, a certificate authority or a revoked key applies to all ports of its hosts.
  return entries.filter(
    (entry) => matches(entry, formatKnownHostName(bare, port)) || (entry.role !== 'key' && matches(entry, bare)),
  );
}

function matchesHash(hashed: string, name: string): boolean {
  const [, magic, salt, digest] = hashed.split('|');
  if (magic !== '1' || salt === undefined || digest === undefined) return false;
  return createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest('base64') === digest;
}

/** A negated pattern that matches overrides all other patterns of its line. */
function matchesList(list: string, name: string): boolean {
  const patterns = list.toLowerCase().split(',');
  if (patterns.some((pattern) => pattern.startsWith('!') && matchesPattern(pattern.slice(1), name))) return false;
  return patterns.some((pattern) => !pattern.startsWith('!') && matchesPattern(pattern, name));
}

/** Supports the wildcards `*` and `?`. */
export function matchesPattern(pattern: string, name: string): boolean {
  const source = RegExp.escape(pattern).replaceAll('\\*', '.*').replaceAll('\\?', '.');
  return new RegExp(`^${source}$`).test(name);
}
