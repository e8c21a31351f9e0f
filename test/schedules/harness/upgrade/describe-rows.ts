import { readCells } from '../../../model/row-verbs.ts';
import type { ModelMember } from '../../../model/world.ts';

/** The cells that a client reads in these tables, as text to compare. The family `t` is left out: its cells expire. */
export function describeRows({ state }: ModelMember, tables: readonly string[], suffix = ''): string {
  const describe = (name: string): string[] | undefined => {
    const table = state.tables.get(name + suffix);
    return table?.rows.keys().flatMap((row) =>
      readCells(state, table, row)
        .filter(({ family }) => family !== 't')
        .map(({ family, qualifier, timestampMs, value }) => `${row} ${family}:${qualifier}@${timestampMs}=${value}`),
    );
  };
  return JSON.stringify(tables.map(describe));
}
