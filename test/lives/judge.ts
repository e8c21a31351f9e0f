/** Holds what a plain client reads of a table against what it read before. Nothing here comes from the product. */

export interface TableState {
  isEnabled: boolean;
  /** Attributes of the table by their names, and those of a family as `family:NAME`. `family:` says that it exists. */
  settings: Record<string, string>;
  /** The first row of each region and the first one after it, in order. */
  regions: [start: string, end: string][];
  /** Every visible version, as `row/family:qualifier/timestamp=value`. */
  cells: string[];
}

export interface Truth {
  /** The table was in one of these states at the moment that counts. A cell of all of them must be there, and no cell of none. */
  states: TableState[];
  /** Limits that the command has announced. */
  mayLack?(cell: Cell): boolean;
  mayHave?(cell: Cell): boolean;
  mayDiffer?: Pick<RegExp, 'test'>;
}

export interface Cell {
  text: string;
  /** `row/family:qualifier`. */
  column: string;
  timestampMs: number;
}

export function parseCell(text: string): Cell {
  const [, column = '', timestamp] = /^(.*?)\/(\d+)=/s.exec(text) ?? [];
  return { text, column, timestampMs: Number(timestamp) };
}

/** Each way in which the table is not the truth. Empty if it is right. */
export function judgeTable(found: TableState | undefined, truth: Truth): string[] {
  if (found === undefined) return ['the table does not exist'];
  return [...judgeCells(found, truth), ...judgeSettings(found, truth), ...judgeRegions(found)];
}

export function judgeCells(found: TableState, { states, mayLack, mayHave }: Truth): string[] {
  const known = states.map(({ cells }) => new Set(cells));
  const present = new Set(found.cells);
  const certain = [...(known[0] ?? [])].filter((cell) => known.every((cells) => cells.has(cell)));
  const missing = certain.filter((cell) => !present.has(cell) && !mayLack?.(parseCell(cell)));
  const extra = found.cells.filter((cell) => !known.some((cells) => cells.has(cell)) && !mayHave?.(parseCell(cell)));
  return [
    ...(missing.length > 0 ? [`lacks ${missing.length} of ${certain.length} cells, such as ${missing[0]}`] : []),
    ...(extra.length > 0 ? [`has ${extra.length} cells too many, such as ${extra[0]}`] : []),
  ];
}

/** HBase writes these into a descriptor or leaves them out, by its line and by the way in which the table was made. */
const DEFAULTS: Record<string, string> = {
  IS_META: 'false',
  READONLY: 'false',
  DURABILITY: 'USE_DEFAULT',
  INDEX_BLOCK_ENCODING: 'NONE',
  REPLICATION_SCOPE: '0',
  'hbase.store.file-tracker.impl': 'DEFAULT',
};

function judgeSettings(found: TableState, { states, mayDiffer }: Truth): string[] {
  const valueIn = ({ settings }: TableState, key: string) => settings[key] ?? DEFAULTS[key.replace(/^.*:/, '')];
  const listDifferences = (state: TableState) =>
    Object.keys({ ...state.settings, ...found.settings })
      .filter((key) => valueIn(state, key) !== valueIn(found, key) && !mayDiffer?.test(key))
      .map((key) => `${key} is ${valueIn(found, key) ?? 'not set'} in place of ${valueIn(state, key) ?? 'not set'}`);
  return states.map(listDifferences).toSorted((a, b) => a.length - b.length)[0] ?? [];
}

function judgeRegions({ regions }: TableState): string[] {
  const starts = [...regions.map(([start]) => start), ''];
  const ends = ['', ...regions.map(([, end]) => end)];
  const isChain = regions.length > 0 && starts.every((start, index) => start === ends[index]);
  const isOpenInside = ends.slice(1, -1).includes('');
  if (isChain && !isOpenInside) return [];
  return [`its regions have holes or overlaps: ${regions.map((region) => region.join('..')).join(' ')}`];
}
