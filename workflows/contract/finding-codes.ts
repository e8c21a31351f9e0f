import { type Finding, type Level, NOT_TRIED } from './findings.ts';

/** One level, or a sentence that begins with one and says when the finding has another. */
type LevelText = Level | `${Level}${' ' | ',' | ';'}${string}`;

/** The one place that states a finding's level and its usual fix. docs/preflight.md is made of these rows. */
export interface FindingRow<Text extends LevelText = LevelText> {
  /** `error` stops, `warn` stops until it is accepted, `info` is shown. */
  level: Text;
  meaning: string;
  /** Without the full stop at its end. */
  fix: string;
}

export const row = <Text extends LevelText>(level: Text, meaning: string, fix: string): FindingRow<Text> => ({
  level,
  meaning,
  fix,
});

/** A row whose fix changes a table or a cluster in a way that no test carries out. */
export const untriedRow = <Text extends LevelText>(level: Text, meaning: string, fix: string): FindingRow<Text> =>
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

/**
 * What a check adds to a row. It gives a `fix` if that names the table or the command of this case, a `level` only if the
 * row has several, and the `code` only if the row's code has parts in angle brackets.
 */
type Particulars<Code extends string, Row extends FindingRow> = Omit<Finding, 'code' | 'level'> &
  (Row['level'] extends Level ? { level?: never } : { level: Level }) &
  (Code extends `${string}<${string}` ? { code: FilledCode<Code> } : { code?: never });

export type FindingMaker<Table extends Record<string, FindingRow>> = <Code extends keyof Table & string>(
  code: Code,
  particulars: NoInfer<Particulars<Code, Table[Code]>>,
) => Finding & { code: FilledCode<Code>; fix: string };

export function createFindingMaker<Table extends Record<string, FindingRow>>(table: Table): FindingMaker<Table> {
  return (code, particulars) => {
    const { level, fix } = table[code] as FindingRow;
    // The type of the particulars demands a level wherever that of the row is a sentence, and likewise a code.
    return { code, level, fix: `${fix}.`, ...particulars } as Finding & { code: FilledCode<typeof code>; fix: string };
  };
}
