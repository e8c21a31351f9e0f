/** `workflow` is Temporal's execution status, e.g. `RUNNING`. */
export function isOpen(workflow: string): boolean {
  return workflow === 'RUNNING' || workflow === 'PAUSED';
}

/**
 * Whether the workflow was terminated or timed out. Such a run has undone nothing, and its status still shows its last
 * phase.
 */
export function isCutOff(workflow: string): boolean {
  return workflow === 'TERMINATED' || workflow === 'TIMED_OUT';
}

/** Returns the phase of a run of which only Temporal's execution status is known. */
export function toPlainPhase(workflow: string): 'working' | 'done' | 'cancelled' | 'failed' {
  if (isOpen(workflow)) return 'working';
  if (workflow === 'COMPLETED') return 'done';
  return workflow === 'CANCELLED' ? 'cancelled' : 'failed';
}
