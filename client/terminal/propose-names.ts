/** The names that a shell's completion offers for the value of an option or an argument. */
import { existsSync } from 'node:fs';
import { CHILD_TYPES, WORKFLOW_TYPES } from '../../workflows/contract/workflow-types.ts';
import { SHELLS } from './completion-scripts.ts';
import type { AppContext } from './context.ts';

/** By the value's placeholder in the help. */
const NAMES: Record<string, (context: AppContext) => string[] | Promise<string[]>> = {
  cluster: (context) => listNames(context, 'clusters'),
  root: (context) => listNames(context, 'storageRoots'),
  'workflow-id': listOpenIds,
  'workflow-type': () => Object.values(WORKFLOW_TYPES).filter((type) => !CHILD_TYPES.some((child) => child === type)),
  shell: () => Object.keys(SHELLS),
};

/** Returns the field by which stricli asks for completions, or nothing for a value that has no known names. */
export function proposeNames(placeholder: string): {
  proposeCompletions?: (this: AppContext, typed: string) => Promise<string[]>;
} {
  const list = NAMES[placeholder];
  if (list === undefined) return {};
  return {
    async proposeCompletions(typed) {
      return (await list(this)).filter((name) => name.startsWith(typed));
    },
  };
}

async function listNames({ env }: AppContext, section: 'clusters' | 'storageRoots'): Promise<string[]> {
  const file = env['TEMPORAL_HBASE_CLUSTERS'] ?? 'clusters.yaml';
  if (!existsSync(file)) return [];
  const { loadInventory } = await import('../../activities/inventory/load-inventory.ts');
  return [...loadInventory(file)[section].keys()];
}

async function listOpenIds(context: AppContext): Promise<string[]> {
  await using connected = await context.connect({});
  const { listOpenRuns } = await import('../temporal/list-open-runs.ts');
  return (await listOpenRuns(connected.client)).map(({ workflowId }) => workflowId);
}
