import { shorten } from '../../workflows/contract/plain-text.ts';

/** Left-aligned columns, two spaces apart; the last one is not padded. No cell can forge a row or another cell. */
export function formatColumns(texts: string[][]): string[] {
  const rows = texts.map((row) => row.map(toCell));
  const widths: number[] = [];
  for (const row of rows) {
    for (const [index, cell] of row.entries()) widths[index] = Math.max(widths[index] ?? 0, cell.length);
  }
  return rows.map((row) =>
    row
      .map((cell, index) => (index === row.length - 1 ? cell : cell.padEnd(widths[index] ?? 0)))
      .join('  ')
      .trimEnd(),
  );
}

/** Only the first cell may be indented. */
function toCell(text: string, index: number): string {
  const indentation = index === 0 ? ' '.repeat(text.search(/[^ ]|$/)) : '';
  return `${indentation}${shorten(text)}`;
}
