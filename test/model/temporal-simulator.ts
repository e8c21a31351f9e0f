/** A Temporal server and its workers without a server: see `temporal/server.ts`. */
export { createTemporalSimulator, type SimulatorOptions, type TemporalSimulator } from './temporal/server.ts';
export type { SimHandle } from './temporal/handle.ts';
export { getSandbox, type WorkflowSandbox } from './temporal/sandbox.ts';
export type { ActivityEnd } from './temporal/activity-tasks.ts';
export type { SimWorker } from './temporal/worker.ts';
