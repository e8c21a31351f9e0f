import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import type { StartedSandbox } from '../../../sandbox/index.ts';
import type { PlainClient } from '../plain-client.ts';

/** The part of a request that moves clients without their knowledge. */
export const REDIRECTED = {
  source: 'old',
  target: 'new',
  cutover: { fence: 'hold' as const, redirect: true },
  acceptWarnings: ['bug.HBASE-29987', 'bug.HBASE-28850', 'hold.clients', 'redirect.clients'],
};

/** What a hold has left in these descriptors, as HBase's shell shows them. */
export async function listTraces(shell: PlainClient, tables: string[]): Promise<string[]> {
  const described = await Promise.all(
    tables.map((one) => shell.run(`plain_admin.getDescriptor(table_name('${one}'))`)),
  );
  return described.flatMap((text) => text.match(/temporalhbase\.\S+|\S*(?:abortonerror|sanity\.checks)/g) ?? []);
}

/** The lines by which servers have said that they abort. */
export function listAborts(sandbox: Pick<StartedSandbox, 'clusters'>): Promise<string[]> {
  return searchLogs(sandbox, /ABORTING .*/g);
}

export async function searchLogs({ clusters }: Pick<StartedSandbox, 'clusters'>, pattern: RegExp): Promise<string[]> {
  const found: string[] = [];
  for (const { logsDir } of Object.values(clusters))
    for (const name of (await readdir(logsDir)).filter((one) => one.endsWith('.log')))
      found.push(...((await readFile(path.join(logsDir, name), 'utf8')).match(pattern) ?? []));
  return found;
}
