import { digestNode } from './files.ts';
import type { ProgramWorld } from './programs.ts';
import type { WalEntry } from './state.ts';
import { readPlain } from './wal-archive.ts';
import { applyShipped } from './writes.ts';

/** What `WalChain.java` does with one chain. The entries of regions that have opened are added to `later`. */
export async function replayChain(
  world: ProgramWorld & { name: string; folder: string; later: WalEntry[] },
  own: Record<string, string>,
): Promise<string> {
  const readLines = async (name: string) =>
    (await world.cluster.files.read(`${world.folder}/${name}`)).trim().split('\n');
  const opened = await readLines('opened');
  const [tables, into] = [own['tables'].split(','), own['into'].split(',')];
  let read = 0;
  for (const [uri, sha256] of (await readLines(`${world.name}.wals`)).map((line) => line.split(' '))) {
    const node = readPlain(world, uri);
    if (node === undefined || digestNode(node) !== sha256) return uri;
    const entries = ((node.payload ?? []) as WalEntry[]).filter(
      ({ atMs }) => atMs >= Number(own['fromMs']) && atMs <= Number(own['toMs']),
    );
    read += entries.length;
    for (const entry of entries.filter(({ table, cells }) => tables.includes(table) && cells.length > 0)) {
      const edit = { ...entry, table: into[tables.indexOf(entry.table)], consumedBy: [] };
      if (opened.includes(entry.region)) world.later.push(edit);
      else applyShipped(world.state, edit);
    }
  }
  return String(read);
}

/** What `RowsInOrder.java` does. The model's daughters count their IDs anew, so the time stands for them. */
export function replayLater({ state }: ProgramWorld, later: WalEntry[]): void {
  for (const edit of later.toSorted((a, b) => a.atMs - b.atMs)) applyShipped(state, edit);
}
