import { closeSync, openSync, readSync } from 'node:fs';
import { INPUT_LIMITS } from '../../workflows/contract/requests/limits.ts';

/** An error in a text. The message completes a sentence that begins with the position. */
export interface TextError {
  /** Index into the text. */
  offset: number;
  message: string;
}

/** The message for a text that was copied from a Markdown page together with its code fence. */
export const MARKDOWN_FENCE = 'begins with the ``` of Markdown; remove that line and the last one';

const NOT_UTF8 =
  'it is not in UTF-8. It may be in Windows-1252, or in UTF-16 without a byte order mark. Save it as UTF-8';
const ENCODINGS_BY_MARK: Record<string, string> = { fffe: 'utf-16le', feff: 'utf-16be' };
const STANDARD_INPUT = 0;
const CHUNK_BYTES = 65_536;

/**
 * Reads a file that a person wrote; `-` is standard input. It stops at the limit, so a device or an endless pipe is refused too.
 *
 * @throws Error of the file system, or one that says that the file is too large, or not in UTF-8.
 */
export function readTextFile(path: string): string {
  if (path === '-') return decodeText(readUpToLimit(STANDARD_INPUT));
  const descriptor = openSync(path, 'r');
  try {
    return decodeText(readUpToLimit(descriptor));
  } finally {
    closeSync(descriptor);
  }
}

function readUpToLimit(descriptor: number): Buffer {
  const chunks: Buffer[] = [];
  const buffer = Buffer.alloc(CHUNK_BYTES);
  for (let bytes = 0; bytes <= INPUT_LIMITS.fileBytes;) {
    const count = readWhenReady(descriptor, buffer);
    if (count === 0) return Buffer.concat(chunks);
    chunks.push(Buffer.from(buffer.subarray(0, count)));
    bytes += count;
  }
  throw new Error(`it is larger than the limit of ${INPUT_LIMITS.fileBytes / 2 ** 20} MiB`);
}

/** Standard input may be a non-blocking terminal or pipe that has no data yet. */
function readWhenReady(descriptor: number, buffer: Buffer): number {
  for (;;) {
    try {
      return readSync(descriptor, buffer);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    }
  }
}

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark, and normalises line ends to `\n`.
 *
 * @throws Error that says how to save a file of any other encoding.
 */
export function decodeText(bytes: Buffer): string {
  const decoder = new TextDecoder(ENCODINGS_BY_MARK[bytes.toString('hex', 0, 2)] ?? 'utf-8', { fatal: true });
  let text: string;
  try {
    text = decoder.decode(bytes);
  } catch (cause) {
    throw new Error(NOT_UTF8, { cause });
  }
  // UTF-32, and UTF-16 without a mark, may decode without an error, but they leave NUL characters.
  if (text.includes('\0')) throw new Error(NOT_UTF8);
  return text.replace(/\r\n?/g, '\n');
}

/** Returns a function that converts an index into the text to `line:column`. */
export function createLocator(text: string): (offset: number) => string {
  const starts = [0];
  for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', end + 1)) starts.push(end + 1);
  return (offset) => {
    let [low, high] = [0, starts.length - 1];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((starts[middle] ?? 0) <= offset) low = middle;
      else high = middle - 1;
    }
    return `${low + 1}:${offset - (starts[low] ?? 0) + 1}`;
  };
}

/**
 * Replaces the no-break spaces that a web page or a word processor leaves where plain ones belong: at both ends of a line and
 * beside punctuation. Those between words stay. The length of the text does not change.
 */
export function withPlainSpaces(text: string): string {
  return text.replace(/[ \u00a0\u2007\u202f]+/g, (spaces, offset: number) => {
    const [before = '\n', after = '\n'] = [text[offset - 1], text[offset + spaces.length]];
    return '\n:,-[{'.includes(before) || '\n:,#*]}'.includes(after) ? ' '.repeat(spaces.length) : spaces;
  });
}
