import type { HistorySize } from './history-size.ts';

/** The limits of one run. The name of each setting in the server's dynamic configuration is in `toDynamicConfig`. */
export interface ServerLimits {
  /** From here on, the server suggests to continue as new. */
  suggested: HistorySize;
  /** Above this, the server terminates the run. */
  most: HistorySize;
  /** Of the arguments or the result of one command, message or activity. */
  payloadBytes: number;
  /** The server refuses each further signal. Updates are still taken. */
  signals: number;
}

const MIB = 2 ** 20;

/** The defaults of server 1.31. Temporal Cloud has the same, and they cannot be raised there. */
export const DEFAULT_LIMITS: ServerLimits = {
  suggested: { events: 4_096, bytes: 4 * MIB },
  most: { events: 51_200, bytes: 50 * MIB },
  payloadBytes: 2 * MIB,
  signals: 10_000,
};

/** For a story that cannot wait for days until a run continues as new. */
export function suggestAfter(events: number): ServerLimits {
  return { ...DEFAULT_LIMITS, suggested: { ...DEFAULT_LIMITS.suggested, events } };
}

/** The settings that give a real server these limits. What has its default is left out, so that the default is tested. */
export function toDynamicConfig(limits: ServerLimits): string[] {
  const settings: Record<string, (of: ServerLimits) => number> = {
    'limit.historyCount.suggestContinueAsNew': ({ suggested }) => suggested.events,
    'limit.historySize.suggestContinueAsNew': ({ suggested }) => suggested.bytes,
    'limit.historyCount.error': ({ most }) => most.events,
    'limit.historySize.error': ({ most }) => most.bytes,
    'limit.blobSize.error': ({ payloadBytes }) => payloadBytes,
    'history.maximumSignalsPerExecution': ({ signals }) => signals,
  };
  return Object.entries(settings)
    .filter(([, get]) => get(limits) !== get(DEFAULT_LIMITS))
    .map(([name, get]) => `${name}=${get(limits)}`);
}

export function isLong({ events, bytes }: HistorySize, { suggested }: ServerLimits): boolean {
  return events >= suggested.events || bytes >= suggested.bytes;
}

/** The reason with which the server terminates a run of this size, if it does. */
export function findExcess({ events, bytes }: HistorySize, { most }: ServerLimits): string | undefined {
  if (bytes > most.bytes) return 'Workflow history size exceeds limit.';
  return events > most.events ? 'Workflow history count exceeds limit.' : undefined;
}

/** What the server answers a client. */
export const BLOB_TOO_LARGE = 'Blob data size exceeds limit.';
export const TOO_MANY_SIGNALS = 'exceeded workflow execution limit for signal events';
/** What a worker fails a task with, instead of sending its result. */
export const UPLOAD_TOO_LARGE = '[TMPRL1103] Attempted to upload payloads with size that exceeded the error limit.';
