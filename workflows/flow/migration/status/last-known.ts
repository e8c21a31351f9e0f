import { upsertMemo } from '@temporalio/workflow';
import { LAST_KNOWN, type LastKnown } from '../../../contract/migration/last-known.ts';
import type { MigrationStatus } from '../../../contract/migration/status.ts';
import { waveTables } from './readiness.ts';

const MAX_BLOCKERS = 5;
const MAX_CHARACTERS = 160;
const COPIED: ReadonlySet<string> = new Set(['restored', 'verified', 'cut-over']);

/** Writes the short status into the memo, which `status` and `list` read when no worker answers. */
export function writeLastKnown(status: MigrationStatus): void {
  upsertMemo({ [LAST_KNOWN]: toLastKnown(status) });
}

export function toLastKnown(status: MigrationStatus): LastKnown {
  const { phase, since, asOf, runId, source, target, paused, blockers, cutovers } = status;
  const wave = waveTables(status);
  const attempt = cutovers.at(-1);
  return {
    formatVersion: 1,
    phase,
    since,
    asOf,
    runId,
    source,
    target,
    paused,
    waitsFor: blockers.slice(0, MAX_BLOCKERS).map(({ code, table, since: from, message }) => ({
      code,
      table,
      since: from,
      message: message.length <= MAX_CHARACTERS ? message : `${message.slice(0, MAX_CHARACTERS - 1)}…`,
    })),
    ...(blockers.length > MAX_BLOCKERS && { more: blockers.length - MAX_BLOCKERS }),
    tables: { total: wave.length, done: wave.filter((row) => COPIED.has(row.phase)).length },
    fencedUntil: attempt?.outcome === undefined ? attempt?.guardedUntil : undefined,
  };
}
