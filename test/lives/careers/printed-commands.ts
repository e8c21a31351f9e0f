/** Every whole command that the runs of a career have shown, as an operator would keep them in a ticket. */
import { toCommands } from '../../../workflows/contract/migration/to-commands.ts';
import { parseShellCommands } from '../../../workflows/contract/shell-advice.ts';
import type { ClusterName } from '../round.ts';

export interface PrintedCommand {
  command: string;
  /** Absent if the text names none. A line of HBase's shell is then pasted on both. */
  cluster?: ClusterName;
}

/** A command may stand in a sentence, so it ends before the first plain word that is no name of a cluster. */
const OURS =
  /temporal-hbase (?:backup |snapshot )?[a-z]+(?: (?:old\b|new\b|all\b|(?=[a-z]*[\d:/_-])[\w:/.,@~-]*[\w/]))+/g;
const IN_BACKTICKS = /`((?:[a-z_]+ '|hdfs )[^`]+)`/g;
const RUNNABLE = /^(?:temporal-hbase |hdfs |[a-z_]+ ')/;
const PLACEHOLDER = /<\w[^>]*>|…|\b(?:TABLE|NAME)\b(?! =>)/;

export class PrintedCommands {
  readonly #found = new Map<string, PrintedCommand>();

  get all(): PrintedCommand[] {
    return [...this.#found.values()];
  }

  /** Takes a status or a failure's message, and goes through all its texts. */
  read(shown: unknown, about: { workflowId: string; table?: string }): void {
    if (typeof shown === 'string') return this.#readText(toCommands(shown, about));
    if (shown === null || typeof shown !== 'object') return;
    const { command, cluster, table = about.table } = shown as Partial<PrintedCommand> & { table?: string };
    if (typeof command === 'string') this.#add({ command, ...(cluster && { cluster }) });
    for (const [key, value] of Object.entries(shown))
      if (key !== 'command') this.read(value, { ...about, ...(typeof table === 'string' && { table }) });
  }

  #readText(text: string): void {
    const placed = parseShellCommands(text) as PrintedCommand[];
    for (const one of placed) this.#add(one);
    for (const [command] of text.matchAll(OURS)) this.#add({ command });
    for (const [, command = ''] of text.matchAll(IN_BACKTICKS))
      if (!placed.some((one) => one.command === command)) this.#add({ command });
  }

  #add(printed: PrintedCommand): void {
    const { command, cluster } = printed;
    if (RUNNABLE.test(command) && !PLACEHOLDER.test(command)) this.#found.set(`${cluster} ${command}`, printed);
  }
}
