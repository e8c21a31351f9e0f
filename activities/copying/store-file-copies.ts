/**
 * A job of our own mapper that copies the files that the references of a snapshot point to, to the places where
 * ExportSnapshot would put them.
 */
import type { CopyInput } from '../../workflows/contract/copy.ts';
import { inParallel } from '../in-parallel.ts';
import type { JobSpec, MapperWork } from '../jobs/jobs.ts';
import type { StepWorld } from '../step/define-step.ts';
import { toMapperJob } from '../step/mapper-jobs.ts';
import { type ExportPlace, toCopyLimitMs, toJobGeneration } from './export-job.ts';

const READERS = 8;

export interface StoreFileCopies {
  input: CopyInput;
  world: StepWorld;
  place: ExportPlace;
}

export async function toStoreFileJob(copies: StoreFileCopies, paths: string[], owner?: string): Promise<JobSpec> {
  const { input, place } = copies;
  const { step, fromRoot, toRoot } = place;
  const { run, snapshot, mappers, bandwidthMb, totalBytes } = input;
  const work: MapperWork = {
    mapper: 'StoreFileCopies',
    folder: await toResultFolder(copies),
    own: { from: fromRoot, to: toRoot, bandwidthMb: String(bandwidthMb), ...(owner !== undefined && { owner }) },
    tasks: paths.map((path, at) => ({ name: `file-${at}`, words: [path] })),
    mappers,
    tasksPerMapper: Math.ceil(paths.length / mappers),
  };
  return toMapperJob(run.runId, work, {
    key: `${step}/${snapshot}/referred-${toJobGeneration(input)}`,
    name: `${snapshot}-referred`,
    timeLimitMs: toCopyLimitMs(totalBytes),
    uris: [fromRoot, toRoot],
  });
}

export async function readCopiedBytes(copies: StoreFileCopies): Promise<number> {
  const folder = await toResultFolder(copies);
  const { files } = await copies.world.deps.cluster(copies.place.cluster);
  const names = (await files.list(folder)).map(({ name }) => name).filter((name) => name.startsWith('file-'));
  const counts = await inParallel({ items: names, limit: READERS }, (name) => files.read(`${folder}/${name}`));
  return counts.reduce((sum, text) => sum + Number(text ?? 0), 0);
}

/** Returns the folder in which each task records how many bytes it has copied. */
async function toResultFolder({ input, world, place }: StoreFileCopies): Promise<string> {
  const record = (await world.deps.runs(place.cluster)).of(input.run.runId);
  return record.digestsPath(`referred ${place.step} ${input.snapshot} ${toJobGeneration(input)}`);
}
