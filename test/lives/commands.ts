import { playCareer } from './careers/career.ts';
import type { Round } from './round.ts';
import { drill, expire, restoreElsewhere, restoreInPlace, restoreInstant, restoreSnapshot } from './rounds/backups.ts';
import { compare, copy, exportAndImport } from './rounds/copies.ts';
import { cutOver } from './rounds/cutover.ts';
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
  cutover: cutOver,
} as const satisfies Record<string, (round: Round) => Promise<void>>;

export type CommandName = keyof typeof COMMANDS;

/**
 * These have to be asked for. A career takes as long as several other rounds. A cutover needs the clusters to itself, since it
 * writes without WAL, and kills servers.
 */
export const ON_REQUEST: readonly CommandName[] = ['career', 'cutover'];

export const COMMAND_NAMES = (Object.keys(COMMANDS) as CommandName[]).filter((name) => !ON_REQUEST.includes(name));
