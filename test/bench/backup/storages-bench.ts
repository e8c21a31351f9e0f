import { describeMachine, formatRows, isMet, type Machine, type Row } from '../figures.ts';
import { measureCopies, measureExpiry, withBackupBench } from './backup-bench.ts';

export const STORAGE_PARTS = ['s3', 'wasb', 'abfs'] as const;
const SHAPE = { tables: 6, regions: 2, first: 0, rows: 500, bytesPerRow: 100_000 };
const ENTRIES = 50;

interface StorageFigures {
  storage: string;
  /** Our throughput, with snapshots and the reading of each new file ÷ that of bare ExportSnapshot to the same storage. */
  backupThroughputRatio: number;
  restoreThroughputRatio: number;
  expiryMsPerEntry: number;
}

/** What `bench -- storages --json` prints. */
interface StoragesBenchResult {
  ok: boolean;
  storages: StorageFigures[];
  machine: Machine;
}

export function runStoragesBench({
  parts,
  note,
}: {
  parts: readonly string[];
  note(text: string): void;
}): Promise<StoragesBenchResult> {
  return withBackupBench({ note, pair: '2.6.1:2.6.1', storage: ['s3', 'azure'] }, async (shared) => {
    const storages: StorageFigures[] = [];
    for (const storage of parts) {
      const bench = { ...shared, root: `backups-on-${storage}` };
      const { backup, restore } = await measureCopies(bench, { namespace: storage, shape: SHAPE });
      const expiryMsPerEntry = await measureExpiry(bench, ENTRIES);
      storages.push({ storage, backupThroughputRatio: backup, restoreThroughputRatio: restore, expiryMsPerEntry });
    }
    return { ok: storages.flatMap(toRows).every(isMet), storages, machine: describeMachine(shared.sandbox.pair) };
  });
}

export function formatStoragesBench({ storages, machine }: StoragesBenchResult): string {
  return formatRows(storages.flatMap(toRows), machine);
}

function toRows({ storage, backupThroughputRatio, restoreThroughputRatio, expiryMsPerEntry }: StorageFigures): Row[] {
  const ratio = { target: 0.95, atLeast: true, unit: '' } as const;
  return [
    { figure: `${storage}: backup throughput ÷ ExportSnapshot`, value: backupThroughputRatio, ...ratio },
    { figure: `${storage}: restore throughput ÷ ExportSnapshot and clone`, value: restoreThroughputRatio, ...ratio },
    { figure: `${storage}: expiry of one backup`, value: expiryMsPerEntry, unit: ' ms' },
  ];
}
