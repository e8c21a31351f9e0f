/** Takes Temporal's own word for the state of a workflow, e.g. `RUNNING`. */
export function isOpen(workflow: string): boolean {
  return workflow === 'RUNNING' || workflow === 'PAUSED';
}

/** Temporal ended it from outside. The run has undone nothing, and its own status still shows the phase that it was in. */
export function isCutOff(workflow: string): boolean {
  return workflow === 'TERMINATED' || workflow === 'TIMED_OUT';
}
