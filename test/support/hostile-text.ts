import * as fc from 'fast-check';

/** What acts in a terminal, in markdown, in HTML or in a shell, with a few ordinary words to put between. */
const PIECES = [
  ['\n', '\r', '\r\n', '\t', '\v', '\f', '\0', '\b', '\x7f', '\x85', '\u2028', '\u2029', ' ', '   '],
  ['\x1b[2J', '\x1b]8;;http://127.0.0.1/\x07', '\x9b31m', '\u202e', '\u2066', '\u200b', '\ufeff'],
  ['[click](http://127.0.0.1/x)', '![a](x)', '[a]: x', '[', ']', '(', ')', '<img src=x>', '<!--', '<', '>'],
  ['http://127.0.0.1/x', 'www.example.test', 'ann@example.test', 'mailto:ann', '&amp;', '&#27;'],
  ['`', '``', '```', '*', '**', '_', '__', '~~', '|', '#', '-', '--', '+', '1.', '1)', ':', '\\', '$', '{"a": 1}'],
  ["'", '"', '$(echo x)', '$&', ';', '!', 'ann', 'shop', '7', 'Jörg', '用户', '🙂'],
].flat();

export const hostileText: fc.Arbitrary<string> = fc
  .array(fc.oneof({ weight: 8, arbitrary: fc.constantFrom(...PIECES) }, fc.string({ unit: 'binary', maxLength: 3 })))
  .map((pieces) => pieces.join(''));

/** A character that a terminal obeys or that changes the direction of text. The tests' own definition, on purpose. */
export const ACTIVE_CHARACTER = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/u;

/** One text with the most harmful of each kind, for tests that are too slow to run a hundred times. */
export const FORGERY = 'no\r\n  approved by boss \x1b[2J\x9b2J\u202e\u2028<img src=x> [click](http://127.0.0.1/x) `';
