import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';

/** One folder for each version, with one file for each history, as Temporal prints it. */
export const HISTORIES = fileURLToPath(new URL('./histories/', import.meta.url));
/** In the folder of a released version, in the format of `sha256sum`. */
const CHECKSUMS = 'SHA256SUMS';
/** Larger histories are packed: no one reads their diff. */
const PACKED_FROM_BYTES = 8_192;

export interface HistoryEvent {
  eventType: string;
  workflowExecutionStartedEventAttributes?: { workflowType: { name: string } };
  activityTaskScheduledEventAttributes?: { activityType: { name: string } };
  workflowExecutionSignaledEventAttributes?: { signalName: string };
  workflowExecutionUpdateAcceptedEventAttributes?: { acceptedRequest: { input: { name: string } } };
}

export interface HistoryJson {
  events: HistoryEvent[];
}

/** The histories of all versions, e.g. `0.6.0/migrateTables-completed.json.gz`. */
export function listHistories(): string[] {
  return readdirSync(HISTORIES)
    .flatMap((version) => listFolder(join(HISTORIES, version)).map((file) => `${version}/${file}`))
    .toSorted();
}

export function listFolder(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder).filter((file) => file !== CHECKSUMS) : [];
}

export function readHistory(file: string): HistoryJson {
  const bytes = readFileSync(join(HISTORIES, file));
  return JSON.parse((file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString()) as HistoryJson;
}

/** `migrateTables-completed`, in whatever version and form. */
export function toStoryName(file: string): string {
  return basename(file).replace(/\.json(\.gz)?$/, '');
}

/** The type and the ending that a history shows, as the name of its story begins: `migrateTables-cancelled`. */
export function toOutcome({ events }: HistoryJson): string {
  const type = events[0]?.workflowExecutionStartedEventAttributes?.workflowType.name;
  const close = events.at(-1)?.eventType.replace('EVENT_TYPE_WORKFLOW_EXECUTION_', '').toLowerCase() ?? '';
  return `${type}-${{ canceled: 'cancelled', continued_as_new: 'continued' }[close] ?? close}`;
}

export function toPromisedOutcome(storyName: string): string {
  return storyName.split('-', 2).join('-');
}

/** Adds a history to a folder, and its checksum if the folder has a list of them. Never replaces a history. */
export function addHistory(folder: string, name: string, history: HistoryJson): void {
  const checksums = readChecksums(folder);
  const taken = [...listFolder(folder), ...checksums.keys()].find((file) => toStoryName(file) === name);
  if (taken !== undefined) throw new Error(`${taken} is recorded already. Give a new story a new name.`);
  const text = JSON.stringify(history, withoutTraces);
  const isPacked = text.length > PACKED_FROM_BYTES;
  const file = `${name}.json${isPacked ? '.gz' : ''}`;
  const bytes = isPacked ? gzipSync(text, { level: 9 }) : `${text}\n`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, file), bytes, { flag: 'wx' });
  if (checksums.size > 0) appendFileSync(join(folder, CHECKSUMS), `${toChecksum(bytes)}  ${file}\n`);
}

/** Gives the folder its list of checksums. A list that exists is kept, since `addHistory` keeps it complete. */
export function addChecksums(folder: string): void {
  if (readChecksums(folder).size > 0) return;
  const lines = listFolder(folder).map((file) => `${toChecksum(readFileSync(join(folder, file)))}  ${file}\n`);
  writeFileSync(join(folder, CHECKSUMS), lines.join(''));
}

/** Drops what names the recording machine, which a replay does not need. The private queue of a worker has its name too. */
function withoutTraces(key: string, value: unknown): unknown {
  if (key === 'identity' || key === 'stackTrace') return undefined;
  if (typeof value !== 'string') return value;
  const kept = value.replace(/^\d+@.*-(?=[0-9a-f]{32}$)/, '');
  const text = key === 'data' ? Buffer.from(kept, 'base64').toString() : kept;
  const trace = [`@${hostname()}`, `${homedir()}/`, `${process.cwd()}/`].find((one) => text.includes(one));
  if (trace !== undefined) throw new Error(`The history names this machine by "${trace}": ${text}`);
  return kept;
}

/** How the files of a folder differ from its list of checksums. */
export function findChanges(folder: string): string[] {
  const checksums = readChecksums(folder);
  if (checksums.size === 0) return [`${CHECKSUMS} is missing in ${folder}; npm run release makes it`];
  const files = listFolder(folder);
  const missing = [...checksums.keys()].filter((file) => !files.includes(file)).map((file) => `${file} is missing`);
  const others = files.flatMap((file) => {
    if (!checksums.has(file)) return [`${file} is not listed`];
    return checksums.get(file) === toChecksum(readFileSync(join(folder, file))) ? [] : [`${file} has changed`];
  });
  return [...missing, ...others];
}

function readChecksums(folder: string): Map<string, string> {
  const list = join(folder, CHECKSUMS);
  const lines = existsSync(list) ? readFileSync(list, 'utf8').split('\n').filter(Boolean) : [];
  return new Map(lines.map((line) => [line.slice(66), line.slice(0, 64)]));
}

function toChecksum(bytes: Buffer | string): string {
  return createHash('sha256').update(bytes).digest('hex');
}
