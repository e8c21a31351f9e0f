import { open, readFile } from 'node:fs/promises';
import ssh2, { type ConnectConfig, type ParsedKey } from 'ssh2';
import { Failure } from '../../workflows/contract/failure.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { describeFileError } from '../inventory/file-error.ts';
import type { SshTarget } from '../inventory/inventory.ts';
import { isOpenToOthers } from '../inventory/private-file.ts';
import { decodeText } from '../inventory/text-file.ts';
import { type Certificate, createSigner, judgeValidity, parseCertificate } from './certificate.ts';
import type { CertifiedKey } from './ssh2-internals.ts';

/** The credentials to offer, and their names for messages. They are held only while connecting. */
export interface Credentials {
  config: Pick<ConnectConfig, 'privateKey' | 'passphrase' | 'password' | 'agent' | 'authHandler' | 'tryKeyboard'>;
  /** Offered before the plain key. */
  certified?: CertifiedKey | undefined;
  tried: string[];
}

/**
 * Reads the key files and environment variables that the clusters file names, on this worker, just before they are
 * used.
 */
export async function readCredentials(target: SshTarget, environment: NodeJS.ProcessEnv): Promise<Credentials> {
  const key = target.keyFile === undefined ? undefined : await readKey(target, environment);
  const { certified, words } = key === undefined ? {} : await readCertificate(target, key.parsed);
  const agent =
    target.useAgent === true
      ? (target.agentSocket ?? requireVariable('SSH_AUTH_SOCK', { target, environment }))
      : undefined;
  const password =
    target.passwordEnv === undefined ? undefined : requireVariable(target.passwordEnv, { target, environment });
  const tried = [
    ...(words === undefined ? [] : [words]),
    ...(key === undefined ? [] : [`key file ${target.keyFile ?? ''}`]),
    ...(agent === undefined ? [] : ['ssh agent']),
    ...(password === undefined ? [] : [`password of ${target.passwordEnv ?? ''}`]),
  ];
  if (tried.length === 0) throw refuse(target, 'Name a keyFile, useAgent or passwordEnv in the clusters file.');
  const methods = [
    ...(certified === undefined ? [] : ['publickey' as const]),
    ...(key === undefined ? [] : ['publickey' as const]),
    ...(agent === undefined ? [] : ['agent' as const]),
    ...(password === undefined ? [] : ['password' as const, 'keyboard-interactive' as const]),
  ];
  return {
    config: {
      ...key?.config,
      ...(agent === undefined ? {} : { agent }),
      ...(password === undefined ? {} : { password, tryKeyboard: true }),
      authHandler: methods,
    },
    certified,
    tried,
  };
}

async function readKey(
  target: SshTarget,
  environment: NodeJS.ProcessEnv,
): Promise<{ config: { privateKey: string; passphrase?: string }; parsed: ParsedKey }> {
  const file = target.keyFile ?? '';
  const passphrase =
    target.passphraseEnv === undefined ? undefined : requireVariable(target.passphraseEnv, { target, environment });
  const privateKey = await readPrivateFile(file, target).catch((error: unknown) => {
    throw error instanceof Failure
      ? error
      : refuse(target, `The key file ${file} cannot be read: ${describeFileError(error)}.`);
  });
  const parsed = ssh2.utils.parseKey(privateKey, passphrase);
  if (parsed instanceof Error) throw refuse(target, `The key file ${file} cannot be used: ${parsed.message}.`);
  return { config: { privateKey, passphrase }, parsed };
}

/**
 * Reads the certificate for each connection, since certificates last only hours and another tool renews them. If the
 * certificate is unusable, the key and the other methods are still tried. The returned `words` describe the certificate
 * in the message about a failed login.
 */
async function readCertificate(
  target: SshTarget,
  key: ParsedKey,
): Promise<{ certified?: CertifiedKey; words?: string }> {
  const file = target.certificateFile ?? `${target.keyFile ?? ''}-cert.pub`;
  const text = await readFile(file)
    .then(decodeText)
    .catch((error: NodeJS.ErrnoException) => error);
  if (typeof text !== 'string') {
    const isUnwanted = text.code === 'ENOENT' && target.certificateFile === undefined;
    return isUnwanted ? {} : { words: `not ${file}, which cannot be read (${describeFileError(text)})` };
  }
  const certificate = parseCertificateFile(text);
  const signer = createSigner(key);
  if (certificate?.key.base64 !== key.getPublicSSH().toString('base64') || signer === undefined) {
    return { words: `not ${file}, which is not a certificate of the key` };
  }
  // The certificate is offered even if it looks expired, since the host decides by its own clock. This text is only a
  // hint in case the host refuses the login.
  const doubt = judgeValidity(certificate, Date.now()) ?? `is for ${JSON.stringify(certificate.principals)}`;
  return { certified: { blob: certificate.blob, signer }, words: `certificate ${file}, which ${doubt}` };
}

/**
 * Returns the first of these files that certifies the key. Returns undefined for a key with a passphrase, which cannot
 * be read for the comparison.
 *
 * @throws Failure `ssh.auth` if a file cannot be read.
 */
export async function findCertificate(keyFile: string, files: readonly string[]): Promise<string | undefined> {
  const key = ssh2.utils.parseKey(await readOrRefuse(keyFile));
  if (key instanceof Error) return undefined;
  const certificates = (await Promise.all(files.map(readOrRefuse))).map(parseCertificateFile);
  return files.find((_, index) => certificates[index]?.key.base64 === key.getPublicSSH().toString('base64'));
}

function readOrRefuse(file: string): Promise<string> {
  return readFile(file)
    .then(decodeText)
    .catch((cause: unknown) => {
      throw new Failure('ssh.auth', `${file} cannot be read: ${describeFileError(cause)}`, {}, { cause });
    });
}

function parseCertificateFile(text: string): Certificate | undefined {
  return parseCertificate(Buffer.from(text.trim().split(/\s+/)[1] ?? '', 'base64'));
}

/** Uses one descriptor for the check and the read, so that the file cannot be swapped in between. */
async function readPrivateFile(file: string, target: SshTarget): Promise<string> {
  await using handle = await open(file, 'r');
  if (isOpenToOthers(await handle.stat()))
    throw refuse(target, `The key file ${file} can be read by others: run \`chmod 600 ${toShellWord(file)}\`.`);
  return decodeText(await handle.readFile());
}

function requireVariable(
  name: string,
  { target, environment }: { target: SshTarget; environment: NodeJS.ProcessEnv },
): string {
  const value = environment[name];
  if (value === undefined || value === '')
    throw refuse(target, `The worker's environment variable ${name} is not set.`);
  return value;
}

function refuse(target: SshTarget, why: string): Failure {
  return new Failure('ssh.auth', `Cannot log in to ${target.host}:${target.port} as ${target.user}. ${why}`, {
    host: target.host,
  });
}
