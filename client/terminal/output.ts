import type { AppContext } from './context.ts';
import type { ConnectionFlags } from '../temporal/connect.ts';
import { toOptionAdvice } from './option-advice.ts';
import { toCalledForm, withConnection } from './program-name.ts';

/**
 * `stdout` is the answer, `stderr` is talk: with --json stdout holds exactly one document. Commands in a text for a person
 * get the form in which the program was called, and its connection; a document, which programs read, has them as they are written.
 */
export interface Output {
  readonly isJson: boolean;
  /** A line of the answer; nothing with --json. */
  line(text?: string): void;
  /** The answer as a document; nothing without --json. */
  document(value: unknown): void;
  /** Progress and advice, on stderr in both forms. */
  note(text: string): void;
  fail(text: string, document: unknown): void;
  /** A text for a person, as the others print it. */
  toTyped(text: string): string;
}

export function createOutput(
  { process, program }: AppContext,
  { json: isJson = false, ...connection }: ConnectionFlags & { json?: boolean },
): Output {
  const toTyped = (text: string) => toCalledForm(withConnection(toOptionAdvice(text), connection), program);
  const write = (stream: 'stdout' | 'stderr', text: string) => process[stream].write(`${toTyped(text)}\n`);
  const document = (value: unknown) => process.stdout.write(`${JSON.stringify(value, null, 2)}\n`);
  return {
    isJson,
    toTyped,
    line: (text = '') => {
      if (!isJson) write('stdout', text);
    },
    document: (value) => {
      if (isJson) document(value);
    },
    note: (text) => {
      write('stderr', text);
    },
    fail: (text, value) => {
      if (isJson) document(value);
      write('stderr', text);
    },
  };
}
