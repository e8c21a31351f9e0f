/** A line that `splitAtShellCommands` has given to a command of HBase's shell. */
const SHELL_LINE = /^\s*(?:[a-z]\w* '|\[")/;
/** Text in backticks, quotes or brackets. A command has its punctuation there. */
const KEPT_WHOLE = /`[^`]*`|(?<!\w)'(?:[^']|'\\'')*'|"[^"]*"|\((?:[^()']|'[^']*')*\)|\{[^{}]*\}/g;
/** From the best place for a break to the worst. Each matches the space that is replaced, but none before an option. */
const BREAKS = [/ (?=→ )/g, /(?<=[.;]) (?!--)/g, /(?<=[:,]) (?!--)| (?=\()/g];
/** A better place wins only if it leaves at least this share of a line. */
const MIN_FILL = 0.4;

/**
 * Breaks a line between its clauses, and indents what follows. It never breaks between mere words, so a command can still be
 * pasted. A clause that is longer than `maxLength` therefore stays whole.
 */
export function wrapLine(line: string, maxLength: number): string[] {
  if (line.length <= maxLength || SHELL_LINE.test(line)) return [line];
  const indent = `${/^\s*/.exec(line)?.[0] ?? ''}  `;
  const masked = line.replace(KEPT_WHOLE, (whole) => whole.replaceAll(' ', '_'));
  const breaks = BREAKS.map((place) => [...masked.matchAll(place)].map(({ index }) => index));
  const lines: string[] = [];
  for (let from = 0; from < line.length;) {
    const prefix = from === 0 ? '' : indent;
    const room = maxLength - prefix.length;
    const to = line.length - from <= room ? line.length : (chooseBreak(breaks, from, room) ?? line.length);
    lines.push(`${prefix}${line.slice(from, to)}`);
    from = to + 1;
  }
  return lines;
}

function chooseBreak(breaks: readonly number[][], from: number, room: number): number | undefined {
  const fitting = breaks.flatMap((places) => places.findLast((at) => at > from && at <= from + room) ?? []);
  if (fitting.length > 0) return fitting.find((at) => at >= from + MIN_FILL * room) ?? Math.max(...fitting);
  return breaks
    .flat()
    .toSorted((a, b) => a - b)
    .find((at) => at > from);
}
