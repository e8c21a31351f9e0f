import { type PreflightFinding, preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import type { PreflightFacts, TableFacts } from '../../facts/facts.ts';
import { judgeSchemas, toClassLevel } from '../../facts/judge-schemas.ts';
import { isPhoenixClass } from '../../facts/phoenix.ts';
import { listClassSettings, listCodecs, toTargetSchema, withStorage } from '../../facts/table-classes.ts';

/** Reports the schemas that the target cannot accept. Phoenix's classes are covered by the Phoenix checks. */
export function judgeMigratedSchemas(facts: PreflightFacts): PreflightFinding[] {
  const { tables, target, request, refusedSchemas, unmetStorage } = facts;
  const { version } = target.facts;
  const missingClasses = facts.missingClasses.filter((name) => !isPhoenixClass(name));
  const schemas = tables.map(({ source }) => toTargetSchema(source, request.coprocessors, target.facts));
  const fixes = {
    classes: `Install what is missing on every server of ${target.name}, or take it off the table on the source first. "coprocessors": "none" leaves out all coprocessors.`,
    jars: `Copy the jar to the same path on ${target.name}, and use "coprocessors": "local". Or use "coprocessors": "none".`,
    refused: 'Correct the attribute on the source first.',
    storage: `Give ${target.name} such storage, or change the setting on the source first. "storage": {"STORAGE_POLICY": "HOT"} (--storage STORAGE_POLICY=HOT) gives the copies the usual policy.`,
  };
  const place = { cluster: target.name, version, level: toClassLevel(version), fixes };
  return [
    ...judgeSchemas(schemas, { missingClasses, refusedSchemas, unmetStorage }, place),
    ...tables.flatMap((table) => judgeStores(table, facts)),
  ];
}

/**
 * Reports codecs and classes that the table needs and the target lacks. Families that are not migrated count too, since
 * the restored table still has them when its regions first open.
 */
function judgeStores(
  { table, source, leftOut }: TableFacts,
  { target: { name: cluster }, missingClasses, missingCodecs, request }: PreflightFacts,
): PreflightFinding[] {
  const whole = { ...source, families: [...source.families, ...leftOut] };
  const codecs = listCodecs(whole).filter((codec) => missingCodecs.includes(codec));
  const isAsked = (codec: string): boolean => !codecs.includes(codec) && missingCodecs.includes(codec);
  const asked = listCodecs(withStorage(source, request.storage)).filter(isAsked);
  const classes = listClassSettings(whole).filter(({ name }) => missingClasses.includes(name));
  const lacks = `which HBase on the gateway of ${cluster} does not have. Without it the region servers cannot open the table.`;
  return [
    ...codecs.map((codec) =>
      preflightFinding('family.codec', { table, cluster, message: `${table} needs the codec ${codec}, ${lacks}` }),
    ),
    ...asked.map((codec) =>
      preflightFinding('family.codec', {
        table,
        cluster,
        message: `"storage" gives ${table} the codec ${codec}, ${lacks}`,
        fix: `Choose another COMPRESSION. If only the gateway of ${cluster} lacks it, accept it.`,
      }),
    ),
    ...classes.map(({ setting, name }) =>
      preflightFinding('table.class', { table, cluster, message: `${table} sets ${setting} to ${name}, ${lacks}` }),
    ),
  ];
}
