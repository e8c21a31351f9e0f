import { readFile, stat } from 'node:fs/promises';
import { Failure } from '../../workflows/contract/failure.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import type { AlertTarget, AlertWebhook } from '../inventory/inventory.ts';
import { describeFileError } from '../inventory/file-error.ts';
import { isOpenToOthers } from '../inventory/private-file.ts';
import { decodeText } from '../inventory/text-file.ts';
import { type AlertDelivery, toUndelivered } from './alert-delivery.ts';
import { runAlertCommand } from './run-alert-command.ts';

/**
 * Sends an alert to the target's webhook and then to its command, at least once. If the command fails, a retry sends
 * both again with the same ID.
 *
 * @throws Failure `alert.undelivered`, which names the target but never its URL or headers, since they may be secrets.
 */
export async function deliverAlert(options: AlertDelivery): Promise<void> {
  const { webhook, command } = options.target;
  if (webhook !== undefined) await post(webhook, options);
  if (command !== undefined) await runAlertCommand(command, options);
}

async function post(webhook: AlertWebhook, options: AlertDelivery): Promise<void> {
  const { message, signal, target } = options;
  const url = await readUrl(webhook, options);
  const headers = readHeaders(webhook, options);
  const body = JSON.stringify(message);
  const limit = AbortSignal.any([signal, AbortSignal.timeout(webhook.timeoutMs)]);
  // Never follow a redirect: it could send the alert and its headers to a host that the clusters file does not name.
  const init: RequestInit = { method: 'POST', headers, body, redirect: 'manual', signal: limit };
  const response = await fetch(url, init).catch((error: unknown) => {
    signal.throwIfAborted();
    throw toUndelivered(target, `its webhook did not answer: ${toCause(error)}`);
  });
  await response.body?.cancel();
  if (response.ok) return;
  const retryAfterMs = parseRetryAfter(response.headers.get('retry-after') ?? '');
  throw toUndelivered(target, `its webhook answered with status ${response.status}`, retryAfterMs);
}

/** Caps Retry-After. The step has six minutes for all attempts, and must end with its own failure, not a timeout. */
const MAX_RETRY_AFTER_MS = 300_000;

/** Retry-After is either a number of seconds or a date. */
function parseRetryAfter(header: string): number | undefined {
  const waitMs = /^\d+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - Date.now();
  return waitMs > 0 ? Math.min(waitMs, MAX_RETRY_AFTER_MS) : undefined;
}

async function readUrl({ url, urlEnv, urlFile }: AlertWebhook, options: AlertDelivery): Promise<URL> {
  const { target } = options;
  const text = url ?? (urlEnv === undefined ? await readUrlFile(urlFile ?? '', target) : readVariable(urlEnv, options));
  const parsed = URL.canParse(text) ? new URL(text) : undefined;
  if (parsed !== undefined && /^https?:$/.test(parsed.protocol)) return parsed;
  throw toUndelivered(target, `the value of ${urlEnv ?? urlFile ?? 'url'} is not an http or https URL`);
}

async function readUrlFile(file: string, target: AlertTarget): Promise<string> {
  try {
    if (isOpenToOthers(await stat(file)))
      throw toUndelivered(target, `${file} can be read by others: run \`chmod 600 ${toShellWord(file)}\``);
    return decodeText(await readFile(file)).trim();
  } catch (error) {
    throw error instanceof Failure
      ? error
      : toUndelivered(target, `${file} cannot be read: ${describeFileError(error)}`);
  }
}

function readHeaders({ headers, headersEnv }: AlertWebhook, options: AlertDelivery): Headers {
  const all = new Headers({ 'content-type': 'application/json', 'user-agent': 'temporal-hbase', ...headers });
  for (const [name, variable] of Object.entries(headersEnv)) {
    const value = readVariable(variable, options);
    try {
      all.set(name, value);
    } catch {
      throw toUndelivered(options.target, `the value of ${variable} cannot be used as the header ${name}`);
    }
  }
  // The ID of a migration's alert may hold a table's name, and a header takes only Latin-1 without line breaks.
  all.set('idempotency-key', options.message.id.replace(/[^ -~\xA0-\xFF]+/gu, encodeURIComponent));
  return all;
}

function readVariable(name: string, { environment, target }: AlertDelivery): string {
  const value = environment[name];
  if (value !== undefined && value !== '') return value;
  throw toUndelivered(target, `the worker's environment variable ${name} is not set`);
}

/** Returns only the error code, since the message of a network error may contain the URL. */
function toCause(error: unknown): string {
  for (let at = error; at instanceof Error; at = at.cause) {
    if ('code' in at && typeof at.code === 'string') return at.code;
    if (at.name === 'TimeoutError') return 'it took too long';
  }
  return error instanceof Error ? error.name : 'unknown';
}
