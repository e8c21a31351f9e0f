import { withBackupBench } from '../backup/backup-bench.ts';
import type { PartsOptions } from '../figures.ts';
import { readAgentPeakMb, readPeakMb } from '../scale/read-memory.ts';
import { type EstateFigures, type EstateResult, type Times, toEstateResult } from './estate-figures.ts';
import { measureArchive } from './measure-archive.ts';
import { measureFiles, measureLargestRestore, requirePortsForLargest } from './measure-files.ts';
import { measureOnModel } from './on-model.ts';

export const ESTATE_PARTS = ['model', 'hdfs-archive', 's3-archive', 'hdfs-files', 's3-files', 'restore'] as const;
type EstatePart = (typeof ESTATE_PARTS)[number];

const ROOTS = { hdfs: 'backups', s3: 'backups-on-s3' };
const PAIR = '2.6.1:2.6.1';
/** A process may have only 20,000 files and sockets open, and the two clones of the largest table need 50,000. */
const SERVERS_FOR_RESTORE = 5;

/** Each part has new clusters and a new worker. `percent` shrinks the estate, for a quick look. */
export async function runEstateBench(
  options: PartsOptions<EstatePart, EstateResult> & { percent: number },
): Promise<void> {
  const { parts, percent, note, keep } = options;
  const figures: EstateFigures = {
    percent,
    growth: {},
    memory: {},
    largestRestore: null,
  };
  const share = percent / 100;
  if (parts.includes('restore')) requirePortsForLargest(share);
  for (const part of parts) {
    if (part === 'model')
      figures.growth[part] = { small: await measureOnModel(share), large: await measureOnModel(10 * share) };
    else await measureOnClusters(part, { figures, share, note });
    keep(toEstateResult(figures, PAIR));
  }
}

async function measureOnClusters(
  part: EstatePart,
  { figures, share, note }: { figures: EstateFigures; share: number; note(text: string): void },
): Promise<void> {
  const [storage, kind] = part.split('-');
  const sandbox = { note, pair: PAIR, isLarge: true, storage: ['s3'], pinnedTemporal: true } as const;
  await withBackupBench({ ...sandbox, regionServers: part === 'restore' ? SERVERS_FOR_RESTORE : 1 }, async (bench) => {
    if (part === 'restore') figures.largestRestore = await measureLargestRestore(bench, share);
    else {
      const measure = (name: string, size: number): Promise<Times> =>
        (kind === 'files' ? measureFiles : measureArchive)({ ...bench, root: ROOTS[storage] }, { name, share: size });
      // A worker that has run for weeks has warm JVMs, so the first round does not count.
      await measure('warm', share / 100);
      // They still get faster for a long time, which would hide growth if the large round came last.
      figures.growth[part] = { large: await measure('large', share), small: await measure('small', share / 10) };
    }
    figures.memory[part] = {
      workerMb: await readPeakMb(bench.workerPid),
      agentMb: await readAgentPeakMb(bench.sandbox.stateDir),
    };
  });
}
