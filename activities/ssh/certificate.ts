import { sign, verify } from 'node:crypto';
import ssh2, { type ParsedKey } from 'ssh2';
import { type HostKey, toHostKey } from '../inventory/known-hosts.ts';
import { toWire, WireReader } from './wire.ts';

/** The name of a key's type or of a signature, with this at its end, is that of a certificate. */
export const CERTIFIED = '-cert-v01@openssh.com';

/** A certificate of OpenSSH (its PROTOCOL.certkeys). Nothing in it is true before `isSigned` has said so. */
export interface Certificate {
  blob: Buffer;
  /** What it certifies. */
  key: HostKey;
  authority: HostKey;
  isOfHost: boolean;
  /** Names of hosts, or of users. */
  principals: string[];
  validFromMs: number;
  /** Far beyond any date if it never ends. */
  validToMs: number;
  /** Whoever does not know one of them must refuse it. */
  hasCriticalOptions: boolean;
  /** The bytes that the authority has signed. */
  signed: Buffer;
  signature: Buffer;
}

interface Algorithm {
  keyType: string;
  /** How many fields of a certificate are its key. */
  keyFields: number;
  hash?: string;
  /** The length of each of the two numbers of a signature by ECDSA. */
  numberBytes?: number;
}

/** By the names of their signatures, strongest first. None uses SHA-1. */
const ALGORITHMS: ReadonlyMap<string, Algorithm> = new Map([
  ['ssh-ed25519', { keyType: 'ssh-ed25519', keyFields: 1 }],
  ['ecdsa-sha2-nistp256', { keyType: 'ecdsa-sha2-nistp256', keyFields: 2, hash: 'sha256', numberBytes: 32 }],
  ['ecdsa-sha2-nistp384', { keyType: 'ecdsa-sha2-nistp384', keyFields: 2, hash: 'sha384', numberBytes: 48 }],
  ['ecdsa-sha2-nistp521', { keyType: 'ecdsa-sha2-nistp521', keyFields: 2, hash: 'sha512', numberBytes: 66 }],
  ['rsa-sha2-512', { keyType: 'ssh-rsa', keyFields: 2, hash: 'sha512' }],
  ['rsa-sha2-256', { keyType: 'ssh-rsa', keyFields: 2, hash: 'sha256' }],
]);

/** Names by which a host is asked for a certificate. */
export const CERTIFICATE_ALGORITHMS = [...ALGORITHMS.keys()].map((name) => name + CERTIFIED);

const OF_HOST = 2;

/** undefined for what is not a certificate, or one of a kind of key that is not known here. */
export function parseCertificate(blob: Buffer): Certificate | undefined {
  try {
    return readFields(blob);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

function readFields(blob: Buffer): Certificate | undefined {
  const wire = new WireReader(blob);
  const type = wire.text();
  const algorithm = [...ALGORITHMS.values()].find(({ keyType }) => keyType + CERTIFIED === type);
  if (algorithm === undefined) return undefined;
  const _nonce = wire.bytes();
  const key = toHostKey(toWire(algorithm.keyType, ...Array.from({ length: algorithm.keyFields }, () => wire.bytes())));
  const [_serial, kind, _id, principals] = [wire.uint64(), wire.uint32(), wire.text(), readTexts(wire.bytes())];
  const [validFromMs, validToMs] = [Number(wire.uint64()) * 1000, Number(wire.uint64()) * 1000];
  const [options, _extensions, _reserved, authority] = [wire.bytes(), wire.bytes(), wire.bytes(), wire.bytes()];
  const [signed, signature] = [wire.passed, wire.bytes()];
  const said = {
    isOfHost: kind === OF_HOST,
    principals,
    validFromMs,
    validToMs,
    hasCriticalOptions: options.length > 0,
  };
  return wire.isAtEnd ? { blob, key, authority: toHostKey(authority), ...said, signed, signature } : undefined;
}

function readTexts(list: Buffer): string[] {
  const wire = new WireReader(list);
  const texts: string[] = [];
  while (!wire.isAtEnd) texts.push(wire.text());
  return texts;
}

/** Whether the authority that it names has signed it. Whether that one is trusted is the caller's question. */
export function isSigned({ authority, signed, signature }: Certificate): boolean {
  try {
    const wire = new WireReader(signature);
    const [algorithm, value] = [ALGORITHMS.get(wire.text()), wire.bytes()];
    const key = ssh2.utils.parseKey(`${authority.type} ${authority.base64}`);
    if (algorithm?.keyType !== authority.type || key instanceof Error) return false;
    const { hash = null, numberBytes } = algorithm;
    const plain = numberBytes === undefined ? value : joinNumbers(value, numberBytes);
    if (numberBytes !== undefined && !splitNumbers(plain).equals(value)) return false;
    return verify(hash, signed, { key: key.getPublicPEM(), dsaEncoding: 'ieee-p1363' }, plain);
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

/** What is wrong with its time, as the end of a sentence; undefined while it is valid. */
export function judgeValidity({ validFromMs, validToMs }: Certificate, nowMs: number): string | undefined {
  if (nowMs >= validToMs) return `has expired at ${formatTime(validToMs)}`;
  return nowMs < validFromMs ? `is not valid before ${formatTime(validFromMs)}` : undefined;
}

const formatTime = (ms: number): string => new Date(ms).toJSON() ?? 'the end of time';

/** What proves that we have the key of a certificate. */
export interface Signer {
  /** Name of its signatures. */
  name: string;
  sign(data: Buffer): Buffer;
}

/** undefined for a kind of key that no certificate here has. */
export function createSigner(key: ParsedKey): Signer | undefined {
  const [name, algorithm] = [...ALGORITHMS].find(([, { keyType }]) => keyType === key.type) ?? [];
  if (name === undefined || algorithm === undefined) return undefined;
  return {
    name,
    sign(data) {
      const value = sign(algorithm.hash ?? null, data, { key: key.getPrivatePEM(), dsaEncoding: 'ieee-p1363' });
      return toWire(name, algorithm.numberBytes === undefined ? value : splitNumbers(value));
    },
  };
}

/** From two `mpint` (RFC 5656 §3.1.2) to two numbers of one length, as Node wants them. */
function joinNumbers(value: Buffer, numberBytes: number): Buffer {
  const wire = new WireReader(value);
  const pad = (number: Buffer): Buffer => Buffer.concat([Buffer.alloc(numberBytes), number]).subarray(-numberBytes);
  return Buffer.concat([pad(wire.bytes()), pad(wire.bytes())]);
}

function splitNumbers(value: Buffer): Buffer {
  const half = value.length / 2;
  return toWire(toMpint(value.subarray(0, half)), toMpint(value.subarray(half)));
}

/** The number is as short as it can be, with a zero before a first bit that would mean a minus. */
function toMpint(number: Buffer): Buffer {
  const short = number.subarray(number.findIndex((byte) => byte !== 0));
  return (short[0] ?? 0) < 0x80 ? short : Buffer.concat([Buffer.of(0), short]);
}
