import type { ReplicationBacklog } from '../../workflows/contract/progress.ts';
import type { LagSample } from './overview.ts';

export const SAMPLE_EVERY_MS = 30_000;
const KEPT_MS = 6 * 3_600_000;

/** A run has only its newest lag, so the curves begin when the server of the page starts. */
export class LagSeries {
  readonly #samples = new Map<string, LagSample[]>();

  /** It takes the lag of the probe with its own time, and never the time of the reading. */
  add(workflowId: string, backlog: ReplicationBacklog | undefined): void {
    if (backlog?.probeLagMs === undefined) return;
    const sample = { atMs: Date.parse(backlog.asOf), lagMs: backlog.probeLagMs };
    const known = this.get(workflowId);
    if (sample.atMs <= (known.at(-1)?.atMs ?? 0)) return;
    this.#samples.set(workflowId, [...known.filter(({ atMs }) => atMs > sample.atMs - KEPT_MS), sample]);
  }

  get(workflowId: string): readonly LagSample[] {
    return this.#samples.get(workflowId) ?? [];
  }

  /** A list can miss a run while it continues as new, so only the samples of a run that is long gone are dropped. */
  keepOnly(workflowIds: readonly string[]): void {
    for (const [workflowId, samples] of this.#samples) {
      const isOld = Date.now() - (samples.at(-1)?.atMs ?? 0) > 10 * SAMPLE_EVERY_MS;
      if (isOld && !workflowIds.includes(workflowId)) this.#samples.delete(workflowId);
    }
  }
}
