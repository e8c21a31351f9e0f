import { ESTATE_NAMESPACES, listEstateTables } from '../../../sandbox/estate-tables.ts';
import type { PlainClient } from '../plain-client.ts';

/** The 80 tables of the profile `estate`. */
export const TABLES = ESTATE_NAMESPACES.flatMap((namespace) => listEstateTables(namespace).map(({ name }) => name));

export async function readDigests(shell: PlainClient, tables: string[]): Promise<Record<string, string>> {
  const digests: Record<string, string> = {};
  for (const table of tables) digests[table] = await shell.run(`digest_cells '${table}'`);
  return digests;
}
