import type { Estate, EstateTable } from '../../../../workflows/contract/migration/estate.ts';
import type { MigrationRequest } from '../../../../workflows/contract/migration/plan.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { isOfPhoenix, withoutStatistics } from '../../../facts/phoenix.ts';
import { resolveTables } from '../../../facts/resolve-tables.ts';
import { countRequests } from '../../../migration/estate/count-requests.ts';
import { judgeRuns } from '../../../migration/estate/judge-runs.ts';
import { judgeArrivals, judgeLeft, judgeRemaining } from '../../../migration/estate/judge-tables.ts';
import {
  describeState,
  listMovableTables,
  locateTables,
  toEstateState,
  toMoveCount,
} from '../../../migration/estate/read-tables.ts';
import { surveyFolders } from '../../../migration/estate/survey-folders.ts';
import { surveyPeers } from '../../../migration/estate/survey-peers.ts';
import { surveySchedules } from '../../../migration/estate/survey-schedules.ts';
import { judgeUsers } from '../../../migration/estate/survey-users.ts';
import type { Survey } from '../../../migration/estate/survey.ts';
import { readServers } from '../../../facts/silent-servers.ts';
import { checkRequest, refuse } from '../../../migration/planning/check-request.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';

/** Temporal refuses a result above 2 MiB. This is enough for about 6,000 tables, and leaves room for the rest. */
const MAX_TABLE_BYTES = 1_400_000;

/**
 * Surveys the request's source cluster: its tables, and the peers, schedules and runs that still depend on it. It
 * writes nothing.
 */
export const surveyEstate = defineActivity({
  name: 'surveyEstate',
  run: async (input, world) => {
    const request = checkRequest(input.request, world.deps.inventory);
    // A region server that hangs would stall the survey. `readServers` runs beside it only to name such a server in the
    // progress.
    const cluster = await world.deps.cluster(request.source);
    const [estate] = await Promise.all([survey(request, world), readServers(cluster, world.ctx)]);
    return estate;
  },
});

async function survey(request: MigrationRequest, world: StepWorld): Promise<Estate> {
  const { deps, ctx } = world;
  const { source } = request;
  const cluster = await deps.cluster(source);
  const names = await listMovableTables(cluster);
  const asked = resolveAsked(request, names);
  // Finding out where the tables have moved scans each stale copy for later writes. That is done before requests are
  // counted, so that the scans do not look like a client's reads.
  const [facts, located, runs] = await Promise.all([
    cluster.readFacts(),
    locateTables(deps, source, names),
    deps.runs(source).then((records) => records.list()),
  ]);
  ctx.progress({ phase: `read the tables of ${source}` });
  const known: Survey = { deps, ctx, cluster, facts, tables: located, runs };
  const [{ countedMs, byTable }, dependents] = await Promise.all([
    countRequests(cluster, names, { ctx }),
    readDependents(known),
  ]);
  const tables = known.tables.map((one): EstateTable => {
    const requests = byTable.get(one.table);
    return {
      table: one.table,
      state: toEstateState(one),
      where: describeState(one),
      isAsked: asked.has(one.table),
      ...(isOfPhoenix(one) && { isOfPhoenix: true }),
      ...(requests && { requests }),
    };
  });
  const reasons = [...judgeRemaining(tables, source), ...judgeLeft(known, byTable), ...dependents.reasons];
  const count = toMoveCount(source, known.tables);
  return { count, tables: fitTables(tables), countedMs, ...dependents, canSwitchOff: reasons.length === 0, reasons };
}

/**
 * Resolves the request's table patterns. On a cluster without any table, `*:*` matches nothing and is no error, so that
 * the survey can still say whether the cluster may be switched off.
 */
function resolveAsked({ source, tables: patterns }: MigrationRequest, existing: TableName[]): Set<TableName> {
  const { tables, problems } = resolveTables(withoutStatistics(patterns), { existing, cluster: source });
  if (existing.length > 0 || !patterns.includes('*:*')) refuse(problems);
  return new Set(tables);
}

async function readDependents(known: Survey): Promise<Pick<Estate, 'peers' | 'schedules' | 'folders' | 'reasons'>> {
  const [ofArrivals, ofRuns, peers, folders, ofUsers] = await Promise.all([
    judgeArrivals(known),
    judgeRuns(known),
    surveyPeers(known),
    surveyFolders(known),
    judgeUsers(known),
  ]);
  const schedules = await surveySchedules(known, folders.items);
  const reasons = [...ofArrivals, ...ofRuns, ...peers.reasons, ...schedules.reasons, ...folders.reasons, ...ofUsers];
  return { peers: peers.items, schedules: schedules.items, folders: folders.items, reasons };
}

const toRank = ({ isAsked, state }: EstateTable): number => (isAsked ? 0 : 2) + (state === 'remaining' ? 0 : 1);

/** Shortens the list to fit into a result. The count and the verdict still cover all tables. */
function fitTables(tables: EstateTable[]): EstateTable[] {
  let bytes = 0;
  const fitting = new Set(
    tables
      .toSorted((a, b) => toRank(a) - toRank(b))
      .filter((one) => (bytes += Buffer.byteLength(JSON.stringify(one))) <= MAX_TABLE_BYTES),
  );
  return tables.filter((one) => fitting.has(one));
}
