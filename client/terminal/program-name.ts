import path from 'node:path';
import type { ConnectionFlags } from '../temporal/connect.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';

/** The program's name in all our texts, also in those that come from a workflow. */
const WRITTEN = 'temporal-hbase';

/** First words of the command tree: a text that only names the product is left alone. */
export const COMMAND_WORDS = [
  'advise',
  'approve',
  'audit',
  'backup',
  'cancel',
  'check',
  'clean',
  'compare',
  'complete',
  'completion',
  'copy',
  'cutover',
  'demo',
  'failback',
  'failover',
  'init',
  'input',
  'leaks',
  'list',
  'migrate',
  'pause',
  'plan',
  'reject',
  'replicate',
  'report',
  'resume',
  'retry',
  'rollback',
  'root',
  'sandbox',
  'serve',
  'snapshot',
  'status',
  'switched',
  'tune',
  'ui',
  'unfence',
  'without',
  'worker',
] as const;

const COMMAND = new RegExp(
  `(?<![\\w/-])${WRITTEN} (?=(?:<command|--help|--version|${COMMAND_WORDS.join('|')})\\b)`,
  'g',
);

/** How a person who typed this would type the next command. In a clone too, where `npm run` would write into the answer. */
export function findProgramName({ argv, env }: Pick<NodeJS.Process, 'argv' | 'env'>): string {
  const program = argv[1] ?? '';
  const isOfProject = program.endsWith('.ts') || program.includes(`${path.sep}node_modules${path.sep}.bin${path.sep}`);
  const isOnPath =
    path.basename(program) === WRITTEN && (env['PATH'] ?? '').split(path.delimiter).includes(path.dirname(program));
  // npm puts the folder on the PATH for one command only.
  return (isOfProject && !isOnPath) || env['npm_command'] !== undefined ? `npx ${WRITTEN}` : WRITTEN;
}

/** A text with its commands in the form in which the program was called. */
export function toCalledForm(text: string, program: string): string {
  return program === WRITTEN ? text : text.replace(COMMAND, `${program} `);
}

/** These know nothing of a server that is elsewhere. */
const LOCAL: ReadonlySet<string> = new Set(['completion', 'demo', 'init', 'input', 'sandbox', 'serve']);
const ROUTES = [
  'backup (?:(?:alert|schedule) )?[a-z]+',
  '(?:snapshot|root) [a-z]+',
  ...COMMAND_WORDS.filter((word) => !['backup', 'snapshot', 'root'].includes(word) && !LOCAL.has(word)),
];
const CONNECTED = new RegExp(`(?<![\\w/-])${WRITTEN} (?:${ROUTES.join('|')})\\b`, 'g');

/** A text whose commands reach the same server as this one. They stand before the arguments, whose end no text shows. */
export function withConnection(text: string, { address, namespace, profile, taskQueue }: ConnectionFlags): string {
  const options = Object.entries({ address, namespace, profile, 'task-queue': taskQueue })
    // An option that is given twice is refused.
    .filter(([name]) => !text.includes(`--${name} `))
    .flatMap(([name, value]) => (value === undefined ? [] : [` --${name} ${toShellWord(value)}`]));
  return text.replace(CONNECTED, (command) => `${command}${options.join('')}`);
}
