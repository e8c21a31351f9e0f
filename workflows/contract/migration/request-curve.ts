import type { ClusterName, TableName } from '../names.ts';
import type { RunRef } from '../run.ts';

/** WARNING: users' scripts may send this query; never rename it. It answers `RequestCurve[]`, oldest first. */
export const REQUEST_CURVES_QUERY = 'requestCurves';

/** The requests that the region servers counted between two times. The times are ms after the start of the curve. */
export type RequestSpan = [fromMs: number, untilMs: number, reads: number, writes: number];

/** The requests to the tables of a wave around one attempt to cut over. They include replication and the compare. */
export interface RequestCurve {
  /** ISO time, worker clock. */
  startedAt: string;
  /** The source comes first. No span covers a time in which a cluster did not answer. */
  clusters: { cluster: ClusterName; spans: RequestSpan[] }[];
}

export interface RequestCurveSteps {
  /** Counts until it is cancelled, or for half an hour, and answers in both cases. Writes nothing. */
  recordRequests(input: { run: RunRef; tables: TableName[] }): Promise<RequestCurve>;
}
