import { nodesBelow } from './files.ts';
import type { ProcessHandle } from './jobs.ts';
import type { ProgramWorld } from './programs.ts';
import type { WalEntry } from './state.ts';
import { applyShipped } from './writes.ts';

/** WALPlayer, as releases up to 0.6.0 run it: stops a file at the first entry after the end, and fails on a file that is missing. */
export async function playWals({ state, fileSystems }: ProgramWorld, handle: ProcessHandle): Promise<number> {
  const { spec } = handle;
  if (spec.kind !== 'tool') return 255;
  const [inputs = '', from = '', to = ''] = spec.args;
  const names = to.split(',').map(toModelName);
  const targets = new Map(from.split(',').map((name, at) => [toModelName(name), names[at]]));
  const startMs = Number(spec.settings['wal.start.time'] ?? 0);
  const endMs = Number(spec.settings['wal.end.time'] ?? Number.MAX_SAFE_INTEGER);
  let read = 0;
  const listFiles = (input: string): string[] => {
    const place = fileSystems.locate(state.fileSystem.uri, input);
    const below = nodesBelow(place).map(([path]) => place.fileSystem.uri + path);
    return below.length === 0 ? [input] : below;
  };
  // 1.x takes the whole argument for one path (HB56).
  for (const input of (state.traits.version.startsWith('1.') ? [inputs] : inputs.split(',')).flatMap(listFiles)) {
    await handle.sleep(state.random.between(5, 100));
    const { fileSystem, path } = fileSystems.locate(state.fileSystem.uri, input);
    const node = fileSystem.nodes.get(path);
    if (!node) {
      handle.print(`java.io.FileNotFoundException: File does not exist: ${path}`);
      return 1;
    }
    // Without a word, as 2.4 and later do (HB57).
    const namedMs = Number(path.slice(path.lastIndexOf('.') + 1));
    if (namedMs < startMs || namedMs > endMs) continue;
    for (const { table, cells, atMs } of (node.payload ?? []) as WalEntry[]) {
      if (atMs > endMs) break;
      if (atMs < startMs) continue;
      read += 1;
      const target = targets.get(table);
      if (target === undefined || cells.length === 0) continue;
      applyShipped(state, { table: target, cells, consumedBy: [] });
    }
  }
  handle.count({ 'Map input records': read });
  return 0;
}

function toModelName(name: string): string {
  return name.replace(/^default:/, '');
}
