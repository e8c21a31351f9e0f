/** The backup sets of a career on the model, and the judge of what they can restore. */

import { isDeepStrictEqual } from 'node:util';
import { dropTable } from '../../../activities/settling/settle-tables.ts';
import type { RestoreReport } from '../../../workflows/contract/backup/restore.ts';
import { NightlySets } from './nightly-sets.ts';
import type { SetsFile } from './sets-file.ts';
import type { CareerWorld } from './career-world.ts';
import { readRows } from './moves.ts';
import type { SteeredRun } from './steered-run.ts';

/** No wave and no peer names this namespace. */
const RESTORED = 'restored';

export class CareerSets {
  readonly nightly: NightlySets;
  readonly #run: SteeredRun;
  readonly #world: CareerWorld;
  #workflows = 0;

  constructor(run: SteeredRun, { file, world }: { file: SetsFile; world: CareerWorld }) {
    [this.#run, this.#world] = [run, world];
    this.nightly = new NightlySets(file, {
      execute: <Report>(type: string, input: object) =>
        this.#execute<Report>(type, input).catch((error: Error) => error),
      note: (line) => world.story.push(`# ${line}`),
    });
  }

  /** The newest backup of each table must give the table in use. */
  async backUpAndJudge(): Promise<void> {
    const [run, world] = [this.#run, this.#world];
    await this.nightly.backUp();
    const rowsInUse = world.readRowsInUse();
    const wrong: string[] = [];
    for (const [backup, tables] of Map.groupBy(world.tables, (table) =>
      this.nightly.findNewest(table, world.homeOf(table)),
    )) {
      if (backup === undefined) throw new Error(`No backup has ${tables.join(', ')}.`);
      const cluster = world.homeOf(tables[0]!);
      run[cluster].state.namespaces.add(RESTORED);
      const request = { cluster, root: backup.root, backup: backup.backupId, tables, as: { namespace: RESTORED } };
      const report = await this.#execute<RestoreReport>('restoreTables', request);
      for (const { table, from } of report.tables) {
        if (!isDeepStrictEqual(readRows(run[cluster], table), rowsInUse[from]))
          wrong.push(`${from} is in use on ${world.homeOf(from)}, and its backup of ${report.backedUp} has other rows`);
        await run.settle(dropTable(run[cluster].cluster, table));
      }
    }
    if (wrong.length > 0) throw new Error(`The newest backups are stale: ${wrong.join('; ')}`);
  }

  #execute<Report>(type: string, input: object): Promise<Report> {
    const workflowId = `${type}-${(this.#workflows += 1)}`;
    return this.#run.settle(this.#run.simulator.start(type, { workflowId, input }).result() as Promise<Report>);
  }
}
