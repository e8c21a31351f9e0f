import { upsertMemo } from '@temporalio/workflow';
import { LAST_KNOWN, type LastKnown } from '../../contract/migration/last-known.ts';
import type { MigrationStatus } from '../../contract/migration/status.ts';
import { waveTables } from './readiness.ts';

const MOST_BLOCKERS = 5;
const MOST_CHARACTERS = 160;
/** Most updates of the memo for blockers alone. Each adds an event to the history, and blockers change for weeks. */
const MOST_OF_BLOCKERS = 150;

/** Keeps the memo of a migration, which tells of it when no worker lives. */
export interface LastKnownMemo {
  take(status: MigrationStatus): void;
}

export function createLastKnownMemo(upsert = upsertLastKnown): LastKnownMemo {
  let written = '';
  let decisive = '';
  let ofBlockers = 0;
  let latest: MigrationStatus | undefined;
  const write = (): void => {
    if (latest === undefined) return;
    const memo = toLastKnown(latest);
    const key = keyOf(memo);
    // A phase, a fence, its end, the mark: few, and people decide by them when no worker lives.
    const gist = JSON.stringify([memo.phase, memo.fencedUntil]);
    const isDecisive = gist !== decisive;
    if (key === written || (!isDecisive && ofBlockers >= MOST_OF_BLOCKERS)) return;
    written = key;
    decisive = gist;
    if (!isDecisive) ofBlockers += 1;
    upsert(memo);
  };
  return {
    take: (status) => {
      const isFirst = latest === undefined;
      latest = status;
      // The end comes with no turn after it.
      if (isFirst || isOver(status)) write();
      // Blockers come and go within one turn; what stands at its end counts.
      else void Promise.resolve().then(write);
    },
  };
}

function upsertLastKnown(memo: LastKnown): void {
  upsertMemo({ [LAST_KNOWN]: memo });
}

export function toLastKnown(status: MigrationStatus): LastKnown {
  const { phase, since, asOf, runId, source, target, paused, blockers } = status;
  const wave = waveTables(status);
  const fencedUntil = fencedUntilOf(status);
  return {
    formatVersion: 1,
    phase,
    since,
    asOf,
    runId,
    source,
    target,
    paused,
    waitsFor: blockers.slice(0, MOST_BLOCKERS).map(({ code, table, since: from, message }) => ({
      code,
      table,
      since: from,
      message: message.length <= MOST_CHARACTERS ? message : `${message.slice(0, MOST_CHARACTERS - 1)}…`,
    })),
    ...(blockers.length > MOST_BLOCKERS ? { more: blockers.length - MOST_BLOCKERS } : {}),
    tables: { total: wave.length, done: wave.filter((row) => DONE.has(row.phase)).length },
    fencedUntil,
  };
}

const DONE: ReadonlySet<string> = new Set(['restored', 'verified', 'cut-over']);

function fencedUntilOf({ cutovers }: MigrationStatus): string | undefined {
  const last = cutovers.at(-1);
  return last !== undefined && last.outcome === undefined ? last.guardedUntil : undefined;
}

/** Tables and texts change often, and steps report them; these are what people decide by. */
function keyOf({ phase, runId, paused, waitsFor, fencedUntil }: LastKnown): string {
  const codes = waitsFor.map(({ code, table, since }) => [code, table, since]);
  return JSON.stringify([phase, runId, paused, codes, fencedUntil]);
}

function isOver({ phase }: MigrationStatus): boolean {
  return phase === 'done' || phase === 'cancelled' || phase === 'failed';
}
