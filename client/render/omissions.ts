import type { Finding } from '../../workflows/contract/findings.ts';
import { listFinalOmissions, listOmissions } from '../../workflows/contract/omissions.ts';
import type { OperationStatus } from '../../workflows/contract/operation-status.ts';

/** Returns one line for each thing that a run will leave out. */
export function announceOmissions(run: { findings?: readonly Finding[] }): string[] {
  return listOmissions(run).map(({ message }) => `  will be left out: ${message}`);
}

/** Lists what a run has left out, each with its fix. */
export function formatOmissions(status: OperationStatus): string[] {
  return listFinalOmissions(status).flatMap((finding) => [
    `  left out: ${finding.message}${finding.fix === undefined ? '' : ` → ${finding.fix}`}`,
    ...formatCommands(finding),
  ]);
}

/**
 * One command to a line, with nothing beside it, so that the lines can be pasted together. They are indented further
 * than the wrapped text of their finding, which must not be pasted with them.
 */
export function formatCommands({ commands = [] }: Pick<Finding, 'commands'>): string[] {
  return commands.map((command) => `      ${command}`);
}
