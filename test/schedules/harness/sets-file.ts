/** The backups file of a career. Its operator edits it only by the words of a finding, or of a set's problem. */
import { parse, parseDocument } from 'yaml';
import type { Finding } from '../../../workflows/contract/findings.ts';
import type { ScheduledSet } from '../../../workflows/contract/scheduled-sets.ts';
import { followSetAdvice } from '../../support/follow-set-advice.ts';

const OTHER_CLUSTER = /give (?:it|the set) "cluster: (\w+)"/i;
const SECOND_SET = /add a second set below that set: `([\w-]+):/;

/** The career starts each backup itself. */
const SELDOM = { cron: '0 3 29 2 *' };

export interface SetTrouble {
  set: string;
  message: string;
}

export class SetsFile {
  #text: string;

  constructor({ set, ...fields }: ScheduledSet) {
    this.#text = `sets:\n  ${set}:\n    ${JSON.stringify({ ...fields, schedule: SELDOM })}\n`;
  }

  get text(): string {
    return this.#text;
  }

  get sets(): ScheduledSet[] {
    const { sets } = parse(this.#text, { merge: true }) as { sets: Record<string, Omit<ScheduledSet, 'set'>> };
    return Object.entries(sets).map(([set, { cluster, root, tables }]) => ({ set, cluster, root, tables }));
  }

  /** @returns whether the file has changed. */
  follow(troubles: readonly SetTrouble[]): boolean {
    const before = JSON.stringify(this.sets);
    for (const { set, message } of troubles) {
      const [, cluster] = OTHER_CLUSTER.exec(message) ?? [];
      if (cluster !== undefined) this.#change(set, { cluster });
      const [, second] = SECOND_SET.exec(message) ?? [];
      if (second !== undefined && this.sets.every((one) => one.set !== second))
        this.#text = followSetAdvice(this.#text, message);
    }
    return JSON.stringify(this.sets) !== before;
  }

  #change(set: string, fields: Partial<ScheduledSet>): void {
    const file = parseDocument(this.#text, { merge: true });
    for (const [key, value] of Object.entries(fields)) file.setIn(['sets', set, key], value);
    this.#text = file.toString();
  }
}

/** What the plan of a move says about sets, for the time when the clients have moved. */
export function listSetAdvice(findings: readonly Finding[]): SetTrouble[] {
  return findings
    .filter(({ code }) => code === 'backup.set')
    .map(({ message, fix = '' }) => ({ set: /^The set (\S+)/.exec(message)?.[1] ?? '', message: fix }));
}
