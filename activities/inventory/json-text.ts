import { INPUT_LIMITS, LIMIT_RULES } from '../../workflows/contract/requests/limits.ts';
import { MARKDOWN_FENCE, type TextError, withPlainSpaces } from './text-file.ts';

/**
 * Parses hand-written JSON. Unlike `JSON.parse`, it reports the position of any error, and refuses a field with two
 * values.
 */
export function parseJson(written: string): { value: unknown } | { error: TextError } {
  const asWritten = tryParse(written);
  const text = 'value' in asWritten ? written : withPlainSpaces(written);
  const parsed = text === written ? asWritten : tryParse(text);
  const error = 'value' in parsed ? checkGroups(text) : toSyntaxError(text, parsed.failure);
  return error === undefined ? (parsed as { value: unknown }) : { error };
}

function tryParse(text: string): { value: unknown } | { failure: string } {
  try {
    return { value: JSON.parse(text) };
  } catch (error) {
    return { failure: (error as SyntaxError).message };
  }
}

function toSyntaxError(text: string, failure: string): TextError {
  if (text.trim() === '') return { offset: 0, message: 'is empty' };
  if (text.startsWith('```')) return { offset: 0, message: MARKDOWN_FENCE };
  if (failure.startsWith('Unexpected end')) return { offset: text.length, message: 'is not JSON: it ends too early' };
  const [, reason, position] = /^(.*?)(?: in JSON)? at position (\d+) \(line/.exec(failure) ?? [];
  const offset = position === undefined ? findUnexpected(text) : Number(position);
  return { offset, message: `is not JSON: ${explain(text, offset) ?? reason ?? describeCharacter(text, offset)}` };
}

/** V8 gives no position for an unexpected character, so this searches for the shortest prefix that has that error. */
function findUnexpected(text: string): number {
  let [low, high] = [0, text.length - 1];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const parsed = tryParse(text.slice(0, middle + 1));
    if ('failure' in parsed && parsed.failure.endsWith('is not valid JSON')) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Explains typical mistakes that come from other formats. */
function explain(text: string, offset: number): string | undefined {
  const found = text[offset] ?? ' ';
  if ("'‘’“”„".includes(found)) return `text needs straight double quotes ("), not ${found}`;
  if ('/#'.includes(found)) return 'JSON has no comments';
  const isAfterComma = ']}'.includes(found) && text.slice(0, offset).trimEnd().endsWith(',');
  return isAfterComma ? `remove the comma before "${found}"` : undefined;
}

function describeCharacter(text: string, offset: number): string {
  const code = text.codePointAt(offset) ?? 0;
  const isVisible = code > 0x20 && code < 0x7f;
  const name = isVisible ? `"${text[offset]}"` : `U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
  return `the character ${name} is not expected here`;
}

interface OpenGroup {
  /** The text of the value of each key. */
  values?: Map<string, string>;
  current?: { key: string; keyOffset: number; valueOffset: number };
}

/**
 * Checks depth and repeated keys: `JSON.parse` accepts any depth, and silently keeps a key's last value. The text must
 * be valid JSON.
 */
function checkGroups(text: string): TextError | undefined {
  const open: OpenGroup[] = [];
  for (const { 0: token, 1: quoted, 2: colon, index } of text.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}[\],]/g)) {
    const group = open.at(-1) ?? {};
    if (token === '{' || token === '[') open.push({});
    else if (quoted !== undefined && colon !== undefined) {
      group.current = { key: JSON.parse(quoted) as string, keyOffset: index, valueOffset: index + token.length };
    } else if (quoted === undefined && group.current !== undefined) {
      const { key, keyOffset, valueOffset } = group.current;
      const value = text.slice(valueOffset, index).trim();
      group.values ??= new Map();
      if ((group.values.get(key) ?? value) !== value) {
        return { offset: keyOffset, message: `has ${JSON.stringify(key)} twice, with different values; keep one` };
      }
      group.values.set(key, value);
    }
    if (token === '}' || token === ']') open.pop();
    if (open.length > INPUT_LIMITS.depth) return { offset: index, message: LIMIT_RULES.depth };
  }
  return undefined;
}
