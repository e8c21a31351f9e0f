/** About 2 GB. A job would give a smaller table one mapper, which reads no faster than an agent and takes long to start. */
export const AGENT_COMPARE_CELLS = 20_000_000;
