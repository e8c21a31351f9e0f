import { Composer, CST, type Document, isMap, isNode, isScalar, isSeq, Lexer, type Pair, Parser } from 'yaml';
import type { YAMLError, YAMLMap } from 'yaml';
import { INPUT_LIMITS, LIMIT_RULES } from '../../workflows/contract/requests/limits.ts';
import { createLocator, MARKDOWN_FENCE, type TextError } from './text-file.ts';
import { expandAliases, isMerge, QUOTE_PATTERNS } from './yaml-aliases.ts';

type Path = readonly PropertyKey[];

/** Parsed YAML that keeps the position of each value. */
export interface YamlSource {
  value: unknown;
  /** The parse errors. Each message completes a sentence that begins with the position. */
  errors: { at: string; message: string }[];
  /** `file:line:column` of a value, or of its nearest parent if it is missing. */
  locate(path: Path): string;
  /** `file:line:column` of a key. */
  locateKey(path: Path): string;
  /** A number as it is written, such as `1.10` or `0022`; undefined for any other value. */
  getNumberText(path: Path): string | undefined;
}

export function parseYaml(file: string, text: string): YamlSource {
  const locator = createLocator(text);
  const at = (offset: number): string => `${file}:${locator(offset)}`;
  const { document, errors } = readDocument(text);
  // Report only the first error of each line, since the others usually follow from it.
  const firstOfLines = Map.groupBy(errors, ({ offset }) => Number.parseInt(locator(offset), 10));
  const find = createFinder(errors.length > 0 ? undefined : document);
  return {
    value: errors.length > 0 ? undefined : document?.toJS(),
    errors: [...firstOfLines.values()]
      .flatMap((ofLine) => ofLine.slice(0, 1))
      .toSorted((a, b) => a.offset - b.offset)
      .map(({ offset, message }) => ({ at: at(offset), message })),
    locate: (path) => at(find(path).offset),
    locateKey: (path) => at(find(path).keyOffset ?? find(path).offset),
    getNumberText: (path) => {
      const { node } = find(path);
      return isScalar(node) && typeof node.value === 'number' ? node.source : undefined;
    },
  };
}

function readDocument(text: string): { document?: Document.Parsed; errors: TextError[] } {
  if (text.startsWith('```')) return { errors: [{ offset: 0, message: MARKDOWN_FENCE }] };
  const tokens = readTokens(text);
  if (!Array.isArray(tokens)) return { errors: [tokens] };
  // The library's check for repeated keys takes quadratic time, so `expandAliases` does that check instead.
  const composer = new Composer({ merge: true, uniqueKeys: false, logLevel: 'error' });
  const [document, ...others] = composer.compose(tokens, true, text.length);
  if (document === undefined) return { errors: [] };
  const further = others.filter(({ contents }) => !(isScalar(contents) && contents.source === '')).slice(0, 1);
  const errors = [
    ...expandAliases(document),
    ...[document, ...others].flatMap((one) => one.errors).map((error) => toTextError(error, text)),
    ...further.map(({ range }) => ({ offset: range[0], message: 'begins a second YAML document; remove the "---"' })),
  ];
  return { document, errors };
}

/** Stops as soon as a limit is exceeded, so that an oversized text is refused before it is fully parsed. */
function readTokens(text: string): CST.Token[] | TextError {
  const lexemes: string[] = [];
  for (const lexeme of new Lexer().lex(text)) {
    if (lexemes.push(lexeme) > INPUT_LIMITS.yamlTokens) return { offset: 0, message: LIMIT_RULES.yamlTokens };
  }
  const parser = new Parser();
  const tokens: CST.Token[] = [];
  let errors = 0;
  for (const lexeme of lexemes) {
    for (const token of parser.next(lexeme)) {
      tokens.push(token);
      if (token.type === 'error' && ++errors > INPUT_LIMITS.problems) return tokens;
    }
    const excess = findExcess(parser);
    if (excess !== undefined) return excess;
  }
  return [...tokens, ...parser.end()];
}

/**
 * Checks the limits on depth and entries roughly while parsing; the exact check comes later. The `+ 2` allows for the
 * document and a scalar on the parser's stack. The `+ 1` allows for the entry that a trailing comma opens.
 */
function findExcess({ stack, offset }: Parser): TextError | undefined {
  if (stack.length > INPUT_LIMITS.depth + 2) return { offset, message: LIMIT_RULES.depth };
  const top = stack.at(-1);
  const isTooLong = CST.isCollection(top) && top.items.length > INPUT_LIMITS.entries + 1;
  return isTooLong ? { offset: top.offset, message: LIMIT_RULES.entries } : undefined;
}

function toTextError({ code, message, pos: [offset] }: YAMLError, text: string): TextError {
  const advice: Partial<Record<YAMLError['code'], string>> = {
    BAD_SCALAR_START: 'put the value in quotes',
    BAD_DQ_ESCAPE: String.raw`put text with a backslash in single quotes, as in 'CORP\ops'`,
    TAB_AS_INDENT: 'indent with spaces',
  };
  const fix = /[*!]/.test(text[offset] ?? '') ? QUOTE_PATTERNS : advice[code];
  return { offset, message: `is not YAML: ${message}${fix === undefined ? '' : `; ${fix}`}` };
}

interface Found {
  node: unknown;
  offset: number;
  keyOffset: number | undefined;
}

/**
 * Follows a path as far as it exists. The keys of each map are indexed once, since a lookup may be needed for every
 * entry of a large map.
 */
function createFinder(document: Document.Parsed | undefined): (path: Path) => Found {
  const indexes = new Map<YAMLMap, Map<string, Pair>>();
  const findPair = (map: YAMLMap, key: PropertyKey): Pair | undefined => {
    const index = indexes.getOrInsertComputed(
      map,
      () => new Map(listPairs(map).map((pair) => [toKeyText(pair), pair])),
    );
    return index.get(String(key));
  };
  return (path) => {
    let node: unknown = document?.contents;
    let offset = toOffset(node) ?? 0;
    let keyOffset: number | undefined;
    for (const key of path) {
      const pair = isMap(node) ? findPair(node, key) : undefined;
      node = isSeq(node) ? node.items[Number(key)] : pair?.value;
      keyOffset = toOffset(pair?.key);
      offset = toOffset(node) ?? keyOffset ?? offset;
    }
    return { node, offset, keyOffset };
  };
}

/** Includes the pairs that `<<` merges in. Of two pairs with the same key, the later one wins. */
function listPairs({ items }: YAMLMap): Pair[] {
  const merged = items.filter(isMerge).flatMap(({ value }) => (isSeq(value) ? value.items : [value]));
  return [...merged.filter(isMap).toReversed().flatMap(listPairs), ...items];
}

function toKeyText({ key }: Pair): string {
  return isScalar(key) ? String(key.value) : '';
}

function toOffset(node: unknown): number | undefined {
  return isNode(node) ? node.range?.[0] : undefined;
}
