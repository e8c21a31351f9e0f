import { countActionsPerDay, measureWait } from '../../schedules/harness/wide-migration.ts';
import { formatTable, isMet, type Row } from '../figures.ts';

const TABLE_COUNT = 300;
const STORIES = {
  gate: { wait: 'at the gate', days: 90 },
  outage: { wait: 'without gateways at the gate', days: 30 },
  'copy-outage': { wait: 'without gateways during the copy', days: 30 },
  schema: { wait: 'with another schema of all tables', days: 14 },
};

export const HISTORY_PARTS = [...Object.keys(STORIES), 'actions'];

/** The real workflows on the simulated server. The four main figures are the largest of all stories. */
export async function runHistoryBench({ parts, note }) {
  const stories = {};
  for (const [name, { wait, days }] of Object.entries(STORIES).filter(([part]) => parts.includes(part))) {
    note(`${TABLE_COUNT} tables, ${days} days ${wait}`);
    const { timeReplays, ...figures } = await measureWait(wait, { tableCount: TABLE_COUNT, days });
    stories[name] = { ...figures, replayMs: await timeReplays() };
  }
  const all = Object.values(stories);
  const getLargest = (key) => (all.length === 0 ? null : Math.max(...all.map((story) => story[key])));
  const largest = Object.fromEntries(
    ['events', 'bytes', 'replayMs', 'shareOfLimit'].map((key) => [key, getLargest(key)]),
  );
  if (parts.includes('actions')) note('one day of an idle replication');
  const actionsPerDay = parts.includes('actions') ? await countActionsPerDay({ hours: 24 }) : null;
  const result = { ...largest, actionsPerDay, stories };
  return { ...result, ok: toRows(result).every(isMet) };
}

function toRows({ stories, actionsPerDay }): Row[] {
  const rows = Object.entries(stories).flatMap(([name, { shareOfLimit, replayMs }]) => [
    { figure: `${name}: largest share of a limit of the server`, value: shareOfLimit, target: 0.2, unit: '' },
    { figure: `${name}: longest replay`, value: replayMs, target: 2_000, unit: ' ms' },
  ]);
  const actions = {
    figure: 'billed actions of an idle replication a day',
    value: actionsPerDay,
    target: 3_000,
    unit: '',
  };
  return actionsPerDay === null ? rows : [...rows, actions];
}

export const formatHistoryBench = (result) => formatTable(toRows(result));
