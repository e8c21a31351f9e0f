import { type Finding, NOT_TRIED } from './findings.ts';

/** What docs/preflight.md says of a code: its tables are made of these rows, and the compiler demands one of each check. */
export interface FindingRow {
  /** `error` stops, `warn` stops until it is accepted, `info` is shown. */
  level: string;
  meaning: string;
  fix: string;
}

export const row = (level: string, meaning: string, fix: string): FindingRow => ({ level, meaning, fix });

/** A row whose fix changes a table or a cluster in a way that no test carries out. */
export const untriedRow = (level: string, meaning: string, fix: string): FindingRow =>
  row(level, meaning, `${fix}. ${NOT_TRIED.slice(0, -1)}`);

/** `peer.matches-table:<peer>:<table>` is each code of that form. */
type FilledCode<Code extends string> = Code extends `${infer Head}<${string}>${infer Tail}`
  ? `${Head}${string}${FilledCode<Tail>}`
  : Code;

/** A finding whose code has a row in this table. */
export interface CodedFinding<Table extends Record<string, FindingRow>> extends Finding {
  code: FilledCode<keyof Table & string>;
  fix: string;
}
