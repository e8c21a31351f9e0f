import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import type { CopyRoute } from '../../hbase/copier-verbs.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { CopyLedger } from './copy-ledger.ts';

export interface CopierWork {
  cluster: HBaseCluster;
  /** Without a run, no job is started, and a new attempt of the step begins anew. */
  run: RunRef | undefined;
  /**
   * Tells this work from the run's others, as `<step>/<subject>`.
   * WARNING: it is part of the key by which a worker of a later release attaches to the job.
   */
  name: `${string}/${string}`;
  /** What the progress says, e.g. `copying to backups`. */
  phase: string;
  route: CopyRoute;
  /** The most threads or mappers at a time. */
  mappers: number;
  /** A path may come more than once, since a clone shares the files of its origin. */
  files: readonly BackedUpFile[];
}

/** One pass over the files that are left. */
export interface CopyRound {
  work: CopierWork;
  world: StepWorld;
  /** Counted from 1. */
  number: number;
  left: readonly BackedUpFile[];
  ledger: CopyLedger;
  report(this: void): void;
}
