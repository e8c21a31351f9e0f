import type { FailoverStatus } from '../../../workflows/contract/migration/failover.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { SWITCH_COMMAND } from '../../model/model-deps.ts';
import { readCells } from '../../model/row-verbs.ts';
import { arrangeMoreAccidents, disturb, type JourneyKind, judgeLeftovers, toHome } from './journey.ts';
import { judgeLastingFences } from './properties.ts';
import type { Schedule } from './run-schedule.ts';

/** A standing replication loses its source, fails over, gets the source back, and fails back. */
export const FAILOVERS: JourneyKind = {
  adjust: (scenario) => ({
    ...scenario,
    input: { ...scenario.input, cutover: { maxWritePause: '2m', switchClients: SWITCH_COMMAND } },
    replication: { compareEvery: '10m' },
  }),
  begin(schedule) {
    const { simulator, random, scenario, marks, clock, told, world, workers, clients } = schedule;
    const send = (message: string, body = {}) => simulator.handle('migrate').signal(message, { by: 'ann', ...body });
    const source = { stage: 'new', isLost: false, failsBack: random.chance(0.7), askedAtMs: -Infinity, failbacks: 0 };
    const entries = startDiary(schedule, () => source.isLost);
    const cutOff = (isCutOff: boolean) => {
      source.isLost = isCutOff;
      workers.setReachable('old', !isCutOff);
    };
    const lose = () => {
      world.member('old').state.isCutOff = true;
      // The writers of a source that is only cut off continue for a while.
      clock.after(random.pick([1, 20_000]), () => {
        cutOff(true);
        source.stage = 'lost';
        clock.after(random.between(60_000, 400_000), () => cutOff(false));
      });
    };
    const readFailover = (): FailoverStatus | undefined => {
      const found = [...world.member('new').state.fileSystem.nodes].find(([path]) => path.endsWith('/failover.json'));
      return found && (JSON.parse((found[1] as { content: string }).content) as { value: FailoverStatus }).value;
    };
    let failover: FailoverStatus | undefined;
    const watchRecord = () => {
      failover ??= readFailover();
      if (failover === undefined) clock.after(200, watchRecord);
      else for (const line of judgeTimes(schedule, entries, failover)) schedule.broken.add(line);
    };
    watchRecord();
    const act = (status: MigrationStatus) => {
      if (source.stage === 'new' && status.phase === 'replicating') {
        source.stage = 'standing';
        arrangeMoreAccidents({ ...schedule, workers: { ...workers, setReachable: () => undefined } });
        if (random.chance(0.2)) send('startCutover', { cutover: { ...scenario.input.cutover, rollbackWindow: '6m' } });
        clock.after(random.between(1_000, 120_000), () => marks.some(isCutOver) || lose());
      }
      const returned = status.failover?.returned;
      if (returned) told.add(returned.wasCutOff ? 'source returned' : 'source returned with an open network');
      if (returned || (!source.isLost && (!status.standing || marks.some(isCutOver))))
        world.member('old').state.isCutOff = false;
      if (status.phase === 'way-back') send('completeMigration');
      if (source.stage !== 'lost' || clock.nowMs() - source.askedAtMs < 5_000) return;
      source.askedAtMs = clock.nowMs();
      if (status.phase === 'failed-over' && status.failover?.unshipped) {
        if (status.failover.unshipped.tables.some(({ rows }) => rows > 0)) told.add('rows exported');
        const { cutover } = scenario.input;
        if (!source.failsBack || (source.failbacks += 1) > 5) return send('completeMigration');
        return send('failBack', { cutover, giveUpUnshipped: status.failover.unshipped.gaps !== undefined });
      }
      if (status.source === 'new') told.add('failing back');
      if (status.source === 'new' || status.failover?.confirmed) return;
      send('failOver', { switchClients: SWITCH_COMMAND, digest: status.failover?.digest });
      if (status.failover && !told.has('failover confirmed')) disturb(schedule, { mayCancel: false });
      if (status.failover) told.add('failover confirmed');
    };
    const isFailedOver = (table: string) => failover?.tables.some((one) => one.table === table && !one.isMissing);
    const homeOf = (table: string) => toHome(marks, table, { first: isFailedOver(table) ? 'new' : 'old' });
    const judge = (residues: string[]) => [
      ...scenario.tables
        .filter((table) => homeOf(table) === 'new')
        .flatMap((table) => judgeLastingFences(schedule, [table]).map((line) => `I4: at the end ${line}`)),
      ...entries
        .filter((entry) => !isOn(schedule, homeOf(entry.table), entry))
        .filter((entry) => entry.cluster !== 'old' || !failover || !isExported(schedule, entry))
        .map(({ table, row, cluster }) => `I1: ${table} ${row}, written on ${cluster}, is lost and in no export`),
      ...judgeLeftovers(schedule, { homeOf, residues }),
    ];
    clients.slowDown();
    return { act, homeOf, judge };
  },
};

const isCutOver = ({ decision }: { decision: string }) => decision === 'cut-over';

interface Entry {
  table: string;
  row: string;
  cluster: string;
  timestampMs: number;
}

/** A writer that never touches a row twice, so that each lost write is one missing row. */
function startDiary({ world, clock, random, scenario, clients, simulator }: Schedule, isLost: () => boolean): Entry[] {
  const entries: Entry[] = [];
  const write = () => {
    if (simulator.handle('migrate').outcome()) return;
    clock.after(random.between(200, 3_000), write);
    const table = random.pick(scenario.tables);
    const cluster = clients.homeOf(table);
    if (cluster === 'old' && isLost()) return;
    const row = `${random.pick(['2f', 'af'])}${entries.length.toString(16).padStart(4, '0')}`;
    try {
      const put = { row, family: 'd', qualifier: '64', type: 'put', value: '01' } as const;
      entries.push({ table, row, cluster, timestampMs: world.member(cluster).mutate(table, put).timestampMs });
    } catch {
      // The table is fenced, or its region is closed: nothing was acknowledged.
    }
  };
  write();
  return entries;
}

function isOn({ world }: Schedule, cluster: string, { table, row }: Entry): boolean {
  const { state } = world.member(cluster);
  return readCells(state, state.tables.get(table)!, row).length > 0;
}

function isExported({ world }: Schedule, { table, row }: Entry): boolean {
  const line = `{"table":"${table}","row":"${row}"`;
  return [...world.member('old').state.fileSystem.nodes].some(
    ([path, node]) => path.includes('/unshipped/') && (node as { content?: string }).content?.includes(line),
  );
}

/** I8: each time is a lower bound. */
function judgeTimes(schedule: Schedule, entries: Entry[], { tables }: FailoverStatus): string[] {
  return tables.flatMap(({ table, provenUntil }) => {
    if (provenUntil === undefined) return [];
    const before = entries.filter((entry) => entry.table === table && entry.timestampMs < Date.parse(provenUntil));
    const missing = before.filter((entry) => !isOn(schedule, 'new', entry));
    return missing.map(({ row }) => `I8: ${table} ${row} is from before ${provenUntil}, and has not arrived`);
  });
}
