/** Rounds that move cells through the region servers, and the compare of what they have moved. */
import { setTimeout as delay } from 'node:timers/promises';
import type { ExportReport } from '../../../workflows/contract/backup/export.ts';
import type { CompareReport } from '../../../workflows/contract/comparing/compare-tables.ts';
import { ShellError } from '../../e2e/plain-client.ts';
import { type Cell, judgeCells } from '../judge.ts';
import { insist } from '../operator.ts';
import type { Round } from '../round.ts';
import { readState, type Subject } from '../subject.ts';

/** A copy and an import create their tables without these, and their findings say so. */
const LEFT_OUT = /:REPLICATION_SCOPE$|^(?:READONLY|COMPACTION_ENABLED|hbase\.store\.file-tracker\.impl)$/;

function copyAway(round: Round): Promise<unknown> {
  const toRequest = (tables: string[]) => ({ source: round.home, target: round.away, tables });
  return insist(round, { type: 'copyTables', toRequest, keepsOthers: true });
}

export async function copy(round: Round): Promise<void> {
  const truthOf = await round.beside(() => copyAway(round));
  await round.judge({ cluster: round.away, truthOf: (subject) => ({ ...truthOf(subject), mayDiffer: LEFT_OUT }) });
  await round.judgeHarm(round.unfailed);
}

/** Half of the damage goes to the oldest cell, so each table gets cells that are older than most TTLs. */
const OLD_ROW = 'put_dated $T, 1, 40 * DAY_MS';

/** Damage is planted in most copies. The compare must say of each table what two plain scans say, and its repair too. */
export async function compare(round: Round): Promise<void> {
  await round.live('after');
  await round.forEach(round.open, async (subject) => {
    await subject.endRest();
    await subject.carryOut(OLD_ROW);
  });
  await copyAway(round);
  await round.forEach(round.open, (subject) => plantDamage(round, subject));
  await judgeCompare(round, round.isVariant ? { agentCompareCells: 0 } : {});
  await judgeCompare(round, { repair: true });
  await round.judgeHarm(round.unfailed);
}

async function plantDamage(round: Round, { life: { damage }, table, story, traits, last }: Subject): Promise<void> {
  if (damage === undefined || last.cells.length === 0) return;
  const line = `damage '${table}', ${damage.index}, :${damage.how}`;
  await round.stage.shells[round.away].run(line);
  story.push(`${line} # on ${round.away}`);
  traits.add(damage.how);
}

async function judgeCompare(round: Round, fields: object): Promise<void> {
  const { report } = await insist<CompareReport>(round, {
    type: 'compareTables',
    toRequest: (tables) => ({ source: round.home, target: round.away, tables, ...fields }),
  });
  await round.forEach(round.open, async (subject) => {
    const found = await readState(round.stage.shells[round.away], subject.table);
    if (found === undefined) throw new ShellError(`The copy of ${subject.table} does not exist.`);
    const differences = judgeCells(found, { states: [subject.last] }).join('; ');
    const said = report?.tables.find(({ table }) => table === subject.table)?.result ?? 'nothing';
    if (said === (differences === '' ? 'equal' : 'different')) return;
    subject.end('wrong', `the compare says ${said}, and the copy ${differences === '' ? 'is equal' : differences}`);
  });
}

/** An export ends two seconds before the slowest clock. */
const EXPORT_MARGIN_MS = 3_000;
const REPEATED_MS = 10 * 60_000;

/** A base beside events, an increment after more of them, and an import of both. */
export async function exportAndImport(round: Round): Promise<void> {
  const chain = { ...round.place, chain: round.namespace };
  const exportNext = async () => {
    await delay(EXPORT_MARGIN_MS);
    return insist<ExportReport>(round, {
      type: 'exportTables',
      toRequest: (tables) => ({ ...chain, tables, raw: true }),
    });
  };
  const startMs = Date.now();
  const truthOfBase = await round.beside(exportNext);
  await round.live('after');
  const { report } = await exportNext();
  await insist(round, { type: 'importTables', toRequest: (tables) => ({ ...chain, cluster: round.away, tables }) });
  const warns = (code: string) => report?.warnings.some((warning) => warning.code === code) === true;
  const mayLack = ({ timestampMs }: Cell) =>
    (warns('export.later') && timestampMs > Date.now()) ||
    (warns('export.back-dated') && timestampMs < startMs - REPEATED_MS);
  await round.judge({
    cluster: round.away,
    truthOf: (subject) => ({
      states: [subject.last],
      mayLack,
      mayHave: ({ text }) =>
        warns('export.purged-deletes') && truthOfBase(subject).states.some(({ cells }) => cells.includes(text)),
      mayDiffer: LEFT_OUT,
    }),
  });
  await round.judgeHarm(round.unfailed);
}
