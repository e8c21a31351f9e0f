import type { MigrationPhase } from './status.ts';

/**
 * The key of a migration's memo: a short form of the last status, which can be read without a worker.
 * WARNING: this name is in recorded histories; never rename it.
 */
export const LAST_KNOWN = 'lastKnown';

export interface LastKnown {
  formatVersion: 1;
  phase: MigrationPhase;
  since: string;
  asOf: string;
  runId?: string;
  source: string;
  target: string;
  paused: boolean;
  /** The first few blockers. `more` is the number of the others. */
  waitsFor: { code: string; table?: string; since: string; message: string }[];
  more?: number;
  tables: { total: number; done: number };
  /** ISO time by which the fence guard lifts the fence. Only present while writes may be stopped. */
  fencedUntil?: string;
}

/** Validates the memo, because anyone who may start a workflow can give it any memo. */
export function isLastKnown(value: unknown): value is LastKnown {
  if (!hasFields(value, 'string', ['phase', 'since', 'asOf', 'source', 'target'])) return false;
  const { formatVersion, tables, waitsFor } = value;
  return (
    formatVersion === 1 &&
    hasFields(tables, 'number', ['total', 'done']) &&
    Array.isArray(waitsFor) &&
    waitsFor.every((wait) => hasFields(wait, 'string', ['code', 'since', 'message']))
  );
}

function hasFields(value: unknown, type: 'string' | 'number', names: string[]): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && names.every((name) => typeof Reflect.get(value, name) === type);
}
