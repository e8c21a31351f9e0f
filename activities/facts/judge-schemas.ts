import type { Finding, Level } from '../../workflows/contract/findings.ts';
import type { ClusterName } from '../../workflows/contract/names.ts';
import type { TableSchema } from '../hbase/surroundings.ts';
import { isBefore } from '../hbase/versions.ts';
import { findingIf } from './facts.ts';
import { isPhoenixClass } from './phoenix.ts';
import { formatNeed, type UnmetStorage } from './storage-needs.ts';
import { getSplitPolicy, listCoprocessors, type SchemaDoubts } from './table-classes.ts';

/** Where tables are about to be created or restored. */
interface NewPlace {
  cluster: ClusterName;
  version: string;
  /** The level of the finding about a missing coprocessor. */
  level: Level;
  fixes: Record<'classes' | 'refused' | 'storage', string> & { jars?: string };
  /** The run gives a family the cluster's usual storage if it cannot have its own. */
  fitsStorage?: true;
}

type SchemaFinding = Finding & {
  code: 'table.coprocessor' | 'table.split-policy' | 'target.refuses-schema' | 'family.storage';
  fix: string;
};

/**
 * Returns how serious a missing class is. Since 2.2 it is a warning, because the master just refuses the table. In
 * older versions it is an error, because such a table aborts one region server after another (HB32).
 */
export function toClassLevel(version: string): Level {
  return isBefore(version, '2.2.0') ? 'error' : 'warn';
}

/** Reports why masters would refuse these tables, or region servers could not open them. It is a pure function. */
export function judgeSchemas(
  tables: readonly Pick<TableSchema, 'table' | 'attributes'>[],
  { missingClasses, refusedSchemas, unmetStorage = [] }: SchemaDoubts,
  place: NewPlace,
): SchemaFinding[] {
  const { cluster, version, fixes } = place;
  return [
    ...tables.flatMap((table) => judgeClasses(table, missingClasses, place)),
    ...unmetStorage.map((unmet) => judgeStorage(unmet, place)),
    // A schema that the source accepts may be invalid on a newer HBase, which validates more, such as the types of
    // settings (HBASE-29137). Without this finding, the table would be refused only after it was copied.
    ...refusedSchemas.flatMap(({ table, why }) =>
      findingIf(why !== undefined, () => ({
        code: 'target.refuses-schema',
        level: 'warn',
        table,
        cluster,
        message: `HBase ${version} on the gateway of ${cluster} would refuse to create ${table}: ${why}`,
        fix: `${fixes.refused} If the servers have other settings than the gateway, accept it.`,
      })),
    ),
  ];
}

function judgeStorage({ table, family, need, why, isTried }: UnmetStorage, place: NewPlace): SchemaFinding {
  const { cluster, fixes, fitsStorage } = place;
  const about = { code: 'family.storage', table, cluster } as const;
  const has = `${table}, family ${family}, has ${formatNeed(need)}`;
  const effect = 'Its first flush would abort one region server after another';
  if (!isTried) {
    const message = `${has}, which could not be tried on ${cluster}. If HDFS refuses it, the first flush aborts one region server after another. The cause: ${why}`;
    return {
      ...about,
      level: 'warn',
      message,
      fix: `Fix the cause. If you know that ${cluster} can store such files, accept it.`,
    };
  }
  const message = `${has}, and the HDFS of ${cluster} cannot store such files. ${fitsStorage ? 'The family gets the usual storage there' : effect}. HDFS says: ${why}`;
  return { ...about, level: fitsStorage ? 'warn' : 'error', message, fix: fixes.storage };
}

function judgeClasses(
  found: Pick<TableSchema, 'table' | 'attributes'>,
  missingClasses: readonly string[],
  { cluster, version, level, fixes }: NewPlace,
): SchemaFinding[] {
  const { table } = found;
  const lacking = listCoprocessors(found).filter(({ name }) => missingClasses.includes(name));
  const missing = lacking.flatMap(({ name, jar }) => (jar === '' ? [name] : []));
  const ofJars = lacking.flatMap(({ name, jar }) => (jar === '' ? [] : [`${name} from ${jar}`]));
  const policy = getSplitPolicy(found) ?? '';
  const effect = isBefore(version, '2.2.0')
    ? 'each region server that opens the table would abort, one after another'
    : 'its region servers cannot open the table';
  const named = missing.every(isPhoenixClass) ? "Phoenix's classes" : missing.join(', ');
  const about = { table, cluster, fix: fixes.classes };
  return [
    ...findingIf(missing.length > 0, () => ({
      ...about,
      code: 'table.coprocessor',
      level,
      message: `${table} loads ${named}, which HBase on the gateway of ${cluster} does not have: without these classes ${effect}.`,
    })),
    ...findingIf(ofJars.length > 0, () => ({
      ...about,
      code: 'table.coprocessor',
      level,
      message: `${table} loads ${ofJars.join(' and ')}. That file does not exist, or is on the HDFS of another cluster than ${cluster}: whenever it cannot be read, ${effect}.`,
      fix:
        fixes.jars ??
        `If the file exists and its cluster keeps running, accept it. Then copy it to ${cluster}, and alter the table there to name the copy.`,
    })),
    ...findingIf(missingClasses.includes(policy), () => ({
      ...about,
      code: 'table.split-policy',
      level: level === 'error' ? 'warn' : level,
      message: `${table} splits by ${policy}: without this class the region servers of ${cluster} cannot open it.`,
    })),
  ];
}
