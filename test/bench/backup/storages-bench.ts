import { describeMachine, formatRows, isMet, type Machine, type PartsOptions, type Row } from '../figures.ts';
import { measureExpiry, withBackupBench } from './backup-bench.ts';
import { measureBackups } from './measure-copies.ts';

export const STORAGE_PARTS = ['s3', 'wasb', 'abfs'] as const;
const ENTRIES = 50;

interface StorageFigures {
  storage: string;
  /** Our first backup of one table of 1.2 GB, which reads each copy back ÷ `snapshot` and ExportSnapshot. */
  backupRatio: number;
  expiryMsPerEntry: number;
}

/** What `bench -- storages --json` prints. */
interface StoragesBenchResult {
  storages: StorageFigures[];
  ok: boolean;
  machine: Machine;
}

export function runStoragesBench({ parts, note, keep }: PartsOptions<string, StoragesBenchResult>): Promise<void> {
  return withBackupBench({ note, pair: '2.6.1:2.6.1', storage: ['s3', 'azure'] }, async (shared) => {
    const storages: StorageFigures[] = [];
    for (const storage of parts) {
      const bench = { ...shared, root: `backups-on-${storage}` };
      const backupRatio = await measureBackups(bench, 'medium', 'all');
      storages.push({ storage, backupRatio, expiryMsPerEntry: await measureExpiry(bench, ENTRIES) });
      keep({ ok: storages.flatMap(toRows).every(isMet), storages, machine: describeMachine(shared.sandbox.pair) });
    }
  });
}

export function formatStoragesBench({ storages, machine }: StoragesBenchResult): string {
  return formatRows(storages.flatMap(toRows), machine);
}

function toRows({ storage, backupRatio, expiryMsPerEntry }: StorageFigures): Row[] {
  return [
    { figure: `${storage}: backup ÷ ExportSnapshot`, value: backupRatio, target: 1.05, unit: '' },
    { figure: `${storage}: expiry of one backup`, value: expiryMsPerEntry, unit: ' ms' },
  ];
}
