import { playCareer } from './careers/career.ts';
import type { Round } from './round.ts';
import { drill, expire, restoreElsewhere, restoreInPlace, restoreInstant, restoreSnapshot } from './rounds/backups.ts';
import { compare, copy, exportAndImport } from './rounds/copies.ts';
import { migrate, replicate } from './rounds/migrations.ts';
import { failOver, rollBack } from './rounds/way-back.ts';

/** What a round can try. Each ends the lives that are not right, and leaves the others open. */
export const COMMANDS = {
  snapshot: restoreSnapshot,
  migrate,
  'restore-in-place': restoreInPlace,
  'restore-instant': restoreInstant,
  compare,
  replicate,
  'restore-elsewhere': restoreElsewhere,
  'export-import': exportAndImport,
  copy,
  drill,
  expiry: expire,
  rollback: rollBack,
  failover: failOver,
  career: playCareer,
} as const satisfies Record<string, (round: Round) => Promise<void>>;

export type CommandName = keyof typeof COMMANDS;

/** A career takes as long as several other rounds, so it has to be asked for. */
export const COMMAND_NAMES = (Object.keys(COMMANDS) as CommandName[]).filter((name) => name !== 'career');
