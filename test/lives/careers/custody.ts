/** The judge of a career: no acknowledged cell is gone, unless a client has changed its row or removed it. */
import { KEPT_SNAPSHOT } from '../../support/kept.ts';
import type { FailoverTable } from '../../../workflows/contract/migration/failover.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { type PlainClient, ShellError } from '../../e2e/plain-client.ts';
import { judgeCells, parseCell } from '../judge.ts';
import type { DrawnEvent } from '../life.ts';
import type { ClusterName, Round } from '../round.ts';
import { readState, type Subject } from '../subject.ts';

const toRow = (cell: string): string => cell.slice(0, cell.indexOf('/'));

/** An operator enables a table that a run has disabled, since its clients have left. It stays READONLY. */
async function readEvenIfMoved(shell: PlainClient, table: string): ReturnType<typeof readState> {
  const found = await readState(shell, table);
  if (found?.isEnabled !== false || found.settings['temporal-hbase.moved'] === undefined) return found;
  await shell.run(`ensure_enabled '${table}'`);
  return readState(shell, table);
}

export class Custody {
  readonly #round: Round;
  readonly #subject: Subject;
  /** Cells that the table in use may lack: those of a source that was lost, and those written to the other cluster. */
  readonly #owed = new Set<string>();
  /** Cells that clients have deleted or overwritten on the other cluster, which no watch sees before the next compare. */
  readonly #changedThere = new Set<string>();
  /** Cells that clients have written on the other cluster. They stay there when a later write at home ends the debt for their row. */
  readonly #writtenThere = new Set<string>();
  /** When each event on the table in use began, and how many states the table had had by then. */
  #events: { beganMs: number; states: number }[] = [];

  constructor(round: Round, subject: Subject) {
    this.#round = round;
    this.#subject = subject;
  }

  async happenAtHome(event: DrawnEvent): Promise<void> {
    const subject = this.#subject;
    this.#events.push({ beganMs: Date.now(), states: subject.states.length });
    const before = new Set(subject.last.cells);
    await subject.undergo(event, 'after');
    const changed = new Set([...before.symmetricDifference(new Set(subject.last.cells))].map(toRow));
    for (const cell of this.#owed) if (changed.has(toRow(cell))) this.#owed.delete(cell);
  }

  /** HBase refuses much of this, since the table may be fenced, absent, or in the hands of the run. */
  async happenAway(lines: string[], { isWrite = false } = {}): Promise<void> {
    const { table, story, states } = this.#subject;
    const shell = this.#round.stage.shells[this.#round.away];
    try {
      const before = await readEvenIfMoved(shell, table);
      if (!before?.isEnabled) return;
      // On a fenced table these never end, and hold its lock meanwhile (HB37).
      if (before.settings['READONLY'] === 'true' && lines.some((line) => /^(?:flush|snapshot_of) /.test(line))) return;
      let isRestoreRefused = false;
      for (const line of lines.map((template) => template.replaceAll('$T', `'${table}'`))) {
        story.push(`# on ${this.#round.away}: ${line}`);
        await shell.run(line).catch((error: ShellError) => {
          isRestoreRefused ||= line.startsWith('restore_own_snapshot');
          story.push(`#   ${error.message.slice(line.length + 2, line.length + 200)}`);
          return shell.run(`ensure_enabled '${table}'`);
        });
      }
      const after = new Set((await readState(shell, table))?.cells);
      const known = new Set([...before.cells, ...states.flatMap(({ cells }) => cells)]);
      for (const cell of after.difference(known)) {
        this.#owed.add(cell);
        this.#writtenThere.add(cell);
      }
      for (const cell of before.cells.filter((one) => !after.has(one))) {
        this.#owed.delete(cell);
        // A restore that HBase has refused leaves the writes that it was to undo.
        if (isWrite || isRestoreRefused) this.#changedThere.add(cell);
      }
    } catch (error) {
      if (!(error instanceof ShellError)) throw error;
      story.push(`#   ${error.message.slice(0, 200)}`);
    }
  }

  /** Call it before the life moves on. What the failover has vouched for must be on the other cluster. */
  async failOver({ provenUntil, doubts = [] }: FailoverTable): Promise<void> {
    const subject = this.#subject;
    for (const cell of subject.last.cells) this.#owed.add(cell);
    const found = await readState(this.#round.stage.shells[this.#round.away], subject.table);
    if (provenUntil === undefined || doubts.length > 0 || found === undefined) return;
    const lastBefore = this.#events.findLast(({ beganMs }) => beganMs < Date.parse(provenUntil));
    const states = subject.states.slice(
      (lastBefore ?? this.#events[0] ?? { states: subject.states.length }).states - 1,
    );
    const problems = judgeCells(found, {
      states,
      mayLack: ({ text }) => this.#changedThere.has(text),
      mayHave: ({ text }) => this.#owed.has(text) || this.#writtenThere.has(text),
    });
    if (problems.length > 0)
      subject.end('wrong', `the failover has vouched for ${provenUntil}: ${problems.join('; ')}`);
  }

  moveOn(): void {
    this.#events = [];
    this.#changedThere.clear();
    this.#writtenThere.clear();
  }

  /** @param residues what the reports of the career have named as left. */
  async judge(residues: MigrationStatus['residues']): Promise<void> {
    const { table } = this.#subject;
    const { shells } = this.#round.stage;
    const lost = new Set(this.#owed);
    for (const shell of Object.values(shells))
      for (const cell of (await readEvenIfMoved(shell, table))?.cells ?? []) lost.delete(cell);
    for (const { cluster, what, command } of residues) {
      if (lost.size === 0) return;
      const read = async (line: string) => JSON.parse(await shells[cluster as ClusterName].run(line)) as string[];
      const [, snapshot] = KEPT_SNAPSHOT.exec(command) ?? [];
      if (snapshot !== undefined)
        for (const cell of await read(`cells_in_snapshot '${table}', '${snapshot}'`)) lost.delete(cell);
      const [, folder] = /^(\S+): the export/.exec(what) ?? [];
      const exported = folder === undefined ? [] : await read(`exported_versions '${table}', '${folder}'`);
      for (const cell of lost)
        if (exported.includes(`${toRow(cell)}/${parseCell(cell).timestampMs}`)) lost.delete(cell);
    }
    if (lost.size > 0)
      this.#subject.end('harmed', `${lost.size} cells are in no table, snapshot or export, such as ${[...lost][0]}`);
  }
}
