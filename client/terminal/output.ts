import type { AppContext } from './context.ts';
import type { ConnectionFlags } from '../temporal/connect.ts';
import { toOptionAdvice } from './option-advice.ts';
import { wrapLine } from './wrap-line.ts';
import { toCalledForm, withConnection } from './program-name.ts';
import { toJsonText, toPlainLine } from '../../workflows/contract/plain-text.ts';
import { splitAtShellCommands } from '../../workflows/contract/shell-advice.ts';

export interface Layout {
  /** Longer lines are broken between their clauses. @default no limit */
  maxLineLength?: number | undefined;
}

/** The lines in which a text of `toTyped` is printed. */
export function toLines(typed: string, { maxLineLength = Infinity }: Layout = {}): string[] {
  return splitAtShellCommands(typed).flatMap((line) => wrapLine(line, maxLineLength));
}

/**
 * `stdout` is the answer, `stderr` is talk: with --json stdout holds exactly one document. Commands in a text for a person
 * get the form in which the program was called, and its connection; a document, which programs read, has them as they are written.
 */
export interface Output {
  readonly isJson: boolean;
  /** One line of the answer, whatever the text contains, and one more for each command of HBase's shell in it; nothing with --json. */
  line(text?: string, layout?: Layout): void;
  /** A part of the answer that a program reads, such as a script or JSON, unchanged; nothing with --json. */
  verbatim(text: string): void;
  /** The answer as a document; nothing without --json. */
  document(value: unknown): void;
  /** One line of progress or advice, on stderr in both forms. */
  note(text: string, layout?: Layout): void;
  /** `text` is from `formatFailure`, and may have several lines. */
  fail(text: string, document: unknown): void;
  /** One line for a person, as `line` and `note` print it. */
  toTyped(text: string): string;
}

export function createOutput(
  { process, program }: AppContext,
  { json: isJson = false, ...connection }: ConnectionFlags & { json?: boolean },
): Output {
  const toTyped = (text: string) =>
    toCalledForm(withConnection(toOptionAdvice(toIndentedLine(text)), connection), program);
  const write = (stream: 'stdout' | 'stderr', text: string, layout?: Layout) =>
    process[stream].write(`${toLines(toTyped(text), layout).join('\n')}\n`);
  const document = (value: unknown) => process.stdout.write(`${toJsonText(value, 2)}\n`);
  return {
    isJson,
    toTyped,
    line: (text = '', layout) => {
      if (!isJson) write('stdout', text, layout);
    },
    verbatim: (text) => {
      if (!isJson) process.stdout.write(`${text}\n`);
    },
    document: (value) => {
      if (isJson) document(value);
    },
    note: (text, layout) => {
      write('stderr', text, layout);
    },
    fail: (text, value) => {
      if (isJson) document(value);
      for (const line of text.split('\n')) write('stderr', line);
    },
  };
}

/** Every line passes through here, so no command has to remember which of its words are foreign. Tabs may indent it. */
function toIndentedLine(text: string): string {
  const rest = text.replace(/^\t+/, '');
  return `${'\t'.repeat(text.length - rest.length)}${toPlainLine(rest)}`;
}
