import type { ProgramJob } from '../jobs/jobs.ts';

export interface CopierCall {
  from: string;
  to: string;
  mappers: number;
  /** MB/s of each mapper, 0 for no limit. */
  bandwidthMb: number;
  /** `copier.options` of the clusters file. */
  options: readonly string[];
  /** Settings of Hadoop, each as `name=value`: the queue, the options of the cluster, and the NameNodes of other clusters. */
  settings: readonly string[];
  /** One of the folders is in an encryption zone. */
  isEncrypted?: boolean;
  /** Files of the source come and go meanwhile. */
  isChanging?: boolean;
}

/** A program on a gateway that copies the CONTENTS of a folder into another one, and deletes nothing. */
export interface Copier {
  /** `copier.program` of the clusters file replaces it. */
  program: ProgramJob['program'];
  toArgs(call: CopierCall): string[];
  /** Options that only tune the work, and come after those of the clusters file. */
  tune?(call: CopierCall & { hadoopVersion: string }): string[];
  /** Does it fail if the checksums of a file and its copy are different? @default false */
  comparesChecksums?(call: CopierCall): boolean;
  /** Why it cannot copy between these folders, as a sentence. `isChanging`: a second pass will have to copy the difference. */
  refuse?(folders: Pick<CopierCall, 'from' | 'to' | 'isChanging'>): string | undefined;
  /** What went wrong, by its exit code and the end of its log. An answer counts as a failure, also with exit code 0. */
  explain?(exitCode: number, logTail: string): string | undefined;
}
