/** What happens to the tables of a career on either cluster, and which of their rows must never be lost. */

import { KEPT_SNAPSHOT } from '../../support/kept.ts';
import { readExportedRows } from '../../../activities/migration/failover/unshipped-files.ts';
import { dropTable } from '../../../activities/settling/settle-tables.ts';
import type { FailoverTable } from '../../../workflows/contract/migration/failover.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { Random } from '../../model/random.ts';
import type { CareerStandby } from './career-standby.ts';
import { readRows, truncate } from './moves.ts';
import { put, type SteeredRun } from './steered-run.ts';
import { MOVED_ATTRIBUTE } from '../../../activities/names/own-names.ts';

export type Side = 'old' | 'new';
export const toOther = (side: Side): Side => (side === 'old' ? 'new' : 'old');

interface Happening {
  run: SteeredRun;
  member: SteeredRun['old'];
  table: string;
  /** No other event of the career has it, so each write has a row of its own. */
  row: string;
  /** The owner of a table that feeds a standby keeps the scope on all its families. */
  isFed: boolean;
}

const readTable = ({ member, table }: Happening) => member.state.tables.get(table)!;
const write = (at: Happening) => {
  const family = readTable(at).families.has('m') ? 'm' : 'd';
  if (!readTable(at).readOnly) at.member.mutate(at.table, { ...put(at.row), family });
};

const EVENTS: Record<string, (at: Happening) => unknown> = {
  put: write,
  'another put': write,
  'delete row': ({ member, table, ...at }) => {
    const { readOnly, rows } = readTable({ member, table, ...at });
    const row = rows.keys('77', '78').at(-1);
    if (!readOnly && row) member.mutate(table, { row, family: 'd', qualifier: '65', type: 'delete-column' });
  },
  'bulk load': (at) => readTable(at).readOnly || at.member.bulkLoad(at.table, [put(at.row)]),
  truncate: ({ member, table }) => truncate(member, table),
  alter: ({ member, table, row }) => member.cluster.alterTable(table, { attributes: { 'a.setting': row } }),
  'no scope': ({ member, table, isFed }) => isFed || member.cluster.alterTable(table, { scopes: { d: 0 } }),
  'add family': (at) => {
    const { families } = readTable(at);
    families.set('m', { ...families.get('d')!, name: 'm', scope: 0 });
    return at.isFed && at.member.cluster.alterTable(at.table, { scopes: { m: 1 } });
  },
  'disable and enable': async ({ member: { cluster }, table }) => {
    await cluster.disableTable(table);
    await cluster.enableTable(table);
  },
  restore_snapshot: async (at) => {
    const { cluster } = at.member;
    await cluster.takeSnapshot('mine', at.table, { skipFlush: readTable(at).readOnly });
    write(at);
    await cluster.disableTable(at.table);
    await cluster.restoreSnapshot('mine');
    await cluster.enableTable(at.table);
    await cluster.deleteSnapshot('mine');
  },
};

/** With it, a table that was emptied differs from one that no event has written to. */
const FIRST_ROW = '770000';

interface Beginning {
  random: Random;
  tables: string[];
  standby: CareerStandby | undefined;
  story: string[];
}

export class CareerWorld {
  /** The cluster that the clients of the wave use. */
  home: Side = 'old';
  readonly tables: Set<string>;
  /** The tables that the running workflow does not move, with the cluster that their clients use. */
  readonly bystanders = new Map<string, Side>();
  readonly story: string[];
  /** `table row` of each write that either cluster has acknowledged, and that no event has deleted. */
  readonly #owed = new Set<string>();
  /** The rows that the table in use had before and during each event, and when the event had ended. */
  readonly #formerStates: { table: string; rows: string[]; endedMs: number }[] = [];
  /** `table row` of what clients have written or deleted on the other cluster, which no watch sees before the next compare. */
  readonly #changedAway = new Set<string>();
  #events = 0;
  readonly #run: SteeredRun;
  readonly #random: Random;
  readonly #standby: CareerStandby | undefined;

  constructor(run: SteeredRun, { random, tables, standby, story }: Beginning) {
    [this.#run, this.#random, this.#standby] = [run, random, standby];
    [this.tables, this.story] = [new Set(tables), story];
    this.writeToAll(FIRST_ROW);
  }

  get wave(): string[] {
    return [...this.tables].filter((table) => !this.bystanders.has(table));
  }

  homeOf(table: string): Side {
    return this.bystanders.get(table) ?? this.home;
  }

  /** The wave has those of the named tables whose clients use `source`. */
  beginWave(source: Side, isNamed: (table: string) => boolean): void {
    for (const table of this.tables) {
      this.bystanders.set(table, this.homeOf(table));
      if (isNamed(table) && this.homeOf(table) === source) this.bystanders.delete(table);
    }
    this.home = source;
  }

  readRows(side: Side, table: string): string[] {
    return readRows(this.#run[side], table);
  }

  /** By table. */
  readRowsInUse(): Record<string, string[]> {
    return Object.fromEntries([...this.tables].map((table) => [table, this.readRows(this.homeOf(table), table)]));
  }

  /** Each table in use gets a row, which shows a standby or a backup that no longer follows it. */
  writeToAll(row = this.#mintRow()): void {
    for (const table of this.tables) {
      this.#formerStates.push({
        table,
        rows: this.readRows(this.homeOf(table), table),
        endedMs: this.#run.clock.nowMs(),
      });
      this.#run[this.homeOf(table)].mutate(table, put(row));
      this.#owed.add(`${table} ${row}`);
      this.#standby?.expect(table, row);
    }
  }

  #mintRow(): string {
    return `77${(this.#events += 1).toString(16).padStart(4, '0')}`;
  }

  async happen(): Promise<void> {
    const [run, random] = [this.#run, this.#random];
    const row = this.#mintRow();
    if (random.chance(0.08)) return this.#createTable(`shop:t${row}`);
    const isAtHome = random.chance(0.7);
    const [name, table] = [random.pick(Object.keys(EVENTS)), random.pick([...this.tables])];
    const home = this.homeOf(table);
    const side = isAtHome ? home : toOther(home);
    const found = run[side].state.tables.get(table);
    // Someone enables a table that has moved, so that events still reach the fenced side. A run may enable it first.
    if (found?.enabled === false && MOVED_ATTRIBUTE in found.attributes)
      await run.settle(run[side].cluster.enableTable(table).catch((error) => this.story.push(`  ${error}`)));
    if (!found?.enabled || found.regions.length === 0) return;
    this.story.push(`${side}> ${name} ${table} ${row}`);
    const before = this.readRows(side, table);
    const isFed = this.#standby?.isFed(table) ?? false;
    const happening = EVENTS[name]!({ run, member: run[side], table, row, isFed });
    // The product may disable or drop a copy at the same time, and then HBase refuses the event.
    if (happening instanceof Promise) await run.settle(happening.catch((error) => this.story.push(`  ${error}`)));
    const after = this.readRows(side, table);
    const states = name === 'restore_snapshot' ? [before, [...before, row]] : [before];
    if (isAtHome) this.#formerStates.push(...states.map((rows) => ({ table, rows, endedMs: run.clock.nowMs() })));
    else if (name !== 'truncate')
      for (const one of new Set(before).symmetricDifference(new Set(after))) this.#changedAway.add(`${table} ${one}`);
    if (after.includes(row)) this.#owed.add(`${table} ${row}`);
    if (isAtHome && name.endsWith('put') && after.includes(row)) this.#standby?.expect(table, row);
    if (name === 'delete row') for (const gone of before) if (!after.includes(gone)) this.#standby?.forget(table, gone);
    const spared = isAtHome ? [] : this.readRows(home, table);
    for (const gone of before)
      if (!after.includes(gone) && !spared.includes(gone)) this.#owed.delete(`${table} ${gone}`);
  }

  async #createTable(table: string): Promise<void> {
    const { cluster, state } = this.#run[this.home];
    const [model] = [...this.tables].flatMap((name) => state.tables.get(name)?.families.get('d') ?? []);
    this.story.push(`${this.home}> create ${table}`);
    const scope = (await this.#standby?.addTable(table, this.home)) ? 1 : 0;
    await this.#run.settle(cluster.createTable({ table, families: [{ ...model!, scope }], splitKeys: [] }));
    this.tables.add(table);
  }

  /** The owner gives up a table that has stayed behind. */
  async giveUp(table: string): Promise<void> {
    await this.drop(table, ['old', 'new'], []);
    this.tables.delete(table);
  }

  /** The owner takes the table for a copy, so the rows of the table in use stay owed. */
  async drop(table: string, sides: Side[], keptRows = this.readRows(this.homeOf(table), table)): Promise<void> {
    this.story.push(`${sides.join()}> drop ${table}`);
    for (const side of sides) {
      const { cluster, state } = this.#run[side];
      if (state.tables.has(table)) await this.#run.settle(dropTable(cluster, table));
    }
    const kept = keptRows.map((row) => `${table} ${row}`);
    for (const owed of this.#owed) if (owed.startsWith(`${table} `) && !kept.includes(owed)) this.#owed.delete(owed);
  }

  async unfence(table: string, side: Side): Promise<void> {
    this.story.push(`${side}> unfence ${table}`);
    await this.#run.settle(this.#run[side].cluster.alterTable(table, { readOnly: false }));
  }

  /** The rows in which the copy of a table is unlike every state of its source since the time that a failover names. */
  findFalselyVouched({ table, provenUntil, doubts = [] }: FailoverTable): string[] {
    if (provenUntil === undefined || doubts.length > 0) return [];
    const since = this.#formerStates.filter((one) => one.table === table && one.endedMs >= Date.parse(provenUntil));
    const states = [...since.map(({ rows }) => rows), this.readRows(this.home, table)];
    const copy = this.readRows(toOther(this.home), table);
    return [...new Set([...copy, ...states.flat()])]
      .filter((row) => states.every((rows) => rows.includes(row) !== copy.includes(row)))
      .map((row) => `${table} ${row}`)
      .filter((row) => !this.#changedAway.has(row));
  }

  /** The owed rows that are in no table, and in no snapshot or export that one of these reports names. */
  async findLost(reports: MigrationStatus[]): Promise<string[]> {
    const run = this.#run;
    const found = new Set<string>();
    const take = (table: string, rows: Iterable<string>) => [...rows].forEach((row) => found.add(`${table} ${row}`));
    for (const table of this.tables)
      for (const side of ['old', 'new'] as const) take(table, this.readRows(side, table));
    for (const { cluster: side, command, what } of reports.flatMap(({ residues }) => residues)) {
      const { cluster } = run[side as Side];
      const [, folder] = /^(\S+): the export/.exec(what) ?? [];
      for (const table of folder ? this.tables : [])
        take(table, await run.settle(readExportedRows(cluster, { folder: folder!, table })));
      const [, snapshot] = KEPT_SNAPSHOT.exec(command) ?? [];
      const listed = (await run.settle(cluster.listSnapshots())).find(({ name }) => name === snapshot);
      if (listed === undefined) continue;
      await run.settle(cluster.cloneSnapshot(listed.name, 'looked_at'));
      take(listed.table, this.readRows(side as Side, 'looked_at'));
      await run.settle(dropTable(cluster, 'looked_at'));
    }
    return [...this.#owed].filter((owed) => !found.has(owed));
  }
}
