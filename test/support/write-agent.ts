import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { loadAgentScript } from '../../activities/hbase/agent-script.ts';

/** All Ruby of an agent, without what would serve requests: whatever one part needs of another is there. */
export function getAgentParts(): string {
  const { content } = loadAgentScript('agent');
  return content.slice(0, content.indexOf('# Entry of the resident agent'));
}

export async function writeAgent(folder: string): Promise<string> {
  const file = path.join(folder, 'agent.rb');
  await writeFile(file, getAgentParts());
  return file;
}
