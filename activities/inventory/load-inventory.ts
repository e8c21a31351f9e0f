import { resolve } from 'node:path';
import { inEachEntry, widenings } from '../../workflows/contract/requests/widening-nulls.ts';
import { checkInventory } from './check-inventory.ts';
import { type FileKind, parseConfigFile, readConfigFile, refuseConfigFile } from './config-file.ts';
import type { Inventory } from './inventory.ts';
import { toAlertTarget, toClusterConfig, toNamedCommand } from './normalise.ts';
import { type ClusterInput, inventorySchema } from './schema.ts';
import type { YamlSource } from './source.ts';

const CLUSTERS_FILE: FileKind<typeof inventorySchema> = {
  what: 'clusters file',
  code: 'inventory.invalid',
  schema: inventorySchema,
  listWidenings: (file) => [
    ...inEachEntry(file, 'clusters', () =>
      widenings(true, { protected: 'let runs overwrite the tables of this cluster' }),
    ),
    ...inEachEntry(file, 'storageRoots', () =>
      widenings(true, { lockedFor: 'let backups expire while they are locked' }),
    ),
  ],
  secretFix:
    'Put it into an environment variable of the worker and name that in passwordEnv, passphraseEnv, urlEnv or headersEnv, or use keyFile.',
  example: `clusters:
  old:
    ssh: { hosts: [gw1.old.example.org], user: ops, keyFile: ~/.ssh/id_ed25519 }
    sudoUser: hbase
  new:
    ssh: { hosts: [gw1.new.example.org], user: ops, keyFile: ~/.ssh/id_ed25519 }
    sudoUser: hbase
`,
};

/**
 * Reads and checks the clusters file.
 *
 * @throws Failure `inventory.invalid` with every problem at once, each with file, line, column, value and rule.
 */
export function loadInventory(file: string): Inventory {
  const path = resolve(file);
  return parseInventory(path, readConfigFile(CLUSTERS_FILE, path));
}

export function parseInventory(file: string, text: string): Inventory {
  const { data, source } = parseConfigFile(CLUSTERS_FILE, { file, text });
  const clusters = mapValues(data.clusters, (name, input) =>
    toClusterConfig(name, { input: { ...input, environment: toEnvironment(name, { input, source }) }, file }),
  );
  const problems = checkInventory({ input: data, clusters, source });
  if (problems.length > 0) throw refuseConfigFile(CLUSTERS_FILE, { file, problems });
  const commands = mapValues(data.commands, toNamedCommand);
  const storageRoots = mapValues(data.storageRoots, (name, { lockedFor, auditFor, ...input }) => ({
    name,
    ...input,
    lockMs: lockedFor,
    auditMs: auditFor,
  }));
  const alerts = mapValues(data.alerts, (name, input) => toAlertTarget(name, { input, file }));
  return { file, clusters, commands, storageRoots, alerts };
}

/** Environment variables are text, so `1.10` and `0022` stay as written, although YAML parses them as 1.1 and 22. */
function toEnvironment(cluster: string, { input, source }: { input: ClusterInput; source: YamlSource }) {
  const variables = Object.entries(input.environment).map(
    ([name, value]) => [name, source.getNumberText(['clusters', cluster, 'environment', name]) ?? value] as const,
  );
  return Object.fromEntries(variables);
}

function mapValues<I, O>(inputs: Record<string, I>, convert: (name: string, input: I) => O): Map<string, O> {
  return new Map(Object.entries(inputs).map(([name, input]) => [name, convert(name, input)]));
}
