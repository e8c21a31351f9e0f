/** Matches an HBase shell command on a line of its own. */
const SHELL_LINE = /^\s*(?:[a-z]\w* (?:'|[A-Z_]+ =>)|\[")/;
/** Text in backticks, quotes or brackets is never broken, since its punctuation may be part of a command. */
const KEPT_WHOLE = /`[^`]*`|(?<!\w)'(?:[^']|'\\'')*'|"[^"]*"|\((?:[^()']|'[^']*')*\)|\{[^{}]*\}/g;
/**
 * The places for a line break, best first. Each pattern matches the space to replace, but never a space before an
 * option.
 */
const BREAKS = [/ (?=→ )/g, /(?<=[.;]) (?!--)/g, /(?<=[:,]) (?!--)| (?=\()/g];
/**
 * A better kind of break (see `BREAKS`) is preferred only if the text before it fills at least this fraction of the
 * line.
 */
const MIN_FILL = 0.4;

/**
 * Wraps a line between its clauses, and indents the continuation. It never breaks at an ordinary space, so a command
 * can still be pasted. A clause that is longer than `maxLength` therefore stays whole.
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
