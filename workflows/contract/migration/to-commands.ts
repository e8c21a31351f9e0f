import { toShellWord } from '../shell-words.ts';

interface About {
  workflowId: string;
  table?: string | undefined;
}

/**
 * Maps the phrases by which a workflow names its messages, as the Web UI shows them, to shell commands. Longer phrases
 * come first.
 */
const PHRASES: readonly (readonly [phrase: RegExp, command: string])[] = [
  [/when you send resume/g, 'by temporal-hbase resume {id}'],
  [/(?:send )?resume with \{"code": "([\w-]+)"\}/g, 'temporal-hbase resume {id} --what $1'],
  [/send resume/g, 'temporal-hbase resume {id}'],
  [/cancelMigration with \{"giveUp": true\}/g, 'temporal-hbase cancel {id} --give-up'],
  [/(?:send )?cancelMigration/g, 'temporal-hbase cancel {id}'],
  [/send approveCutover with the evidence digest/g, 'temporal-hbase approve {id}'],
  [/send approveCutover with "rehearse"/g, 'temporal-hbase approve {id} --rehearse'],
  [/send clientsSwitched/g, 'temporal-hbase switched {id}'],
  [/send failBack with \{"giveUpUnshipped": true\}/g, 'temporal-hbase failback {id} --give-up-unshipped'],
  [/send failBack with \{"without": \["TABLE"\]\}/g, 'temporal-hbase failback {id} --without TABLE'],
  [/send changeCutover with \{"maxWritePause": "(\w+)"\}/g, 'temporal-hbase tune {id} --max-write-pause $1'],
  [/send changeCutover with \{"switchClients": "NAME"\}/g, 'temporal-hbase tune {id} --switch-clients NAME'],
  [/send changeCutover with \{"rollbackWindow": "(\w+)"\}/g, 'temporal-hbase tune {id} --rollback-window $1'],
  [/send rollBack/g, 'temporal-hbase rollback {id}'],
  [/send startCutover/g, 'temporal-hbase cutover {id}'],
  [/send completeMigration/g, 'temporal-hbase complete {id}'],
  [/retryTable with "repair"/g, 'temporal-hbase retry {id} {table} --repair'],
  [/with "repair"/g, 'with --repair'],
  [/retryTable/g, 'temporal-hbase retry {id} {table}'],
  [/cutOverWithout/g, 'temporal-hbase without {id} --tables {table}'],
];

const ANY_PHRASE = new RegExp(PHRASES.map(([phrase]) => phrase.source).join('|'), 'g');

/** Replaces the names of workflow messages in a text with the shell commands that send them. */
export function toCommands(text: string, { workflowId, table }: About): string {
  const toArgument = (placeholder: string): string => {
    if (placeholder === '{id}') return toShellWord(workflowId);
    return table === undefined ? '<table>' : toShellWord(table);
  };
  // Insert the workflow ID and the table name last, so that no phrase matches inside them.
  return text.replace(ANY_PHRASE, (found) =>
    PHRASES.reduce((said, [phrase, command]) => said.replace(phrase, command), found).replace(
      /\{id\}|\{table\}/g,
      toArgument,
    ),
  );
}
