import type { BackupSummary } from '../../../workflows/contract/backup/record.ts';
import { toScheduleId } from '../../../workflows/contract/backup/schedule-parts.ts';
import {
  formatBytes,
  formatDuration,
  formatShortTime,
  formatSince,
  plural,
} from '../../../workflows/contract/quantities.ts';
import type { FoundSet } from '../../backup/read-set-statuses.ts';
import { listFacts } from '../../render/backup/backup-status.ts';
import { renderRestorableBar } from '../../render/backup/restorable-bar.ts';
import { escapeHtml, renderTable } from '../../render/html.ts';
import { toScheduleLink } from '../../temporal/connect.ts';
import { byState, type State } from '../judge-runs.ts';
import type { Overview } from '../overview.ts';
import { renderBadge, renderFacts, renderLink, renderSection, renderTrouble, toId, type ToTyped } from './parts.ts';

interface JudgedSet {
  name: string;
  anchor: string;
  state: State;
  /** The set's worst problem. */
  why: string;
  found?: FoundSet;
}

/** The backups are read every five minutes, so a reading older than this is stale, and decides nothing. */
const READING_LASTS_MS = 420_000;

export function judgeSets({ backups, nowMs }: Overview): JudgedSet[] {
  if (backups === undefined) return [{ name: 'backups', anchor: 'sets', state: 'unknown', why: '' }];
  const toState = (state: State): State => (nowMs - backups.readAtMs > READING_LASTS_MS ? 'unknown' : state);
  const read = backups.sets.map((found): JudgedSet => {
    const {
      set,
      cluster,
      level,
      problems: [worst],
    } = found.status;
    const why = [worst?.message, worst?.fix].filter(Boolean).join(' → ');
    return {
      name: `set ${set}`,
      anchor: toId('set', `${set} ${cluster} ${found.place.root}`),
      state: toState(level === 'info' ? 'ok' : level),
      why,
      found,
    };
  });
  const unread = backups.unread.map(({ set, why }): JudgedSet => ({
    name: `set ${set}`,
    anchor: toId('set', set),
    state: toState('error'),
    why: `It cannot be read: ${why}`,
  }));
  return [...unread, ...read].toSorted((a, b) => byState(a, b) || a.name.localeCompare(b.name));
}

export function renderSets(overview: Overview, toTyped: ToTyped): string {
  const { backups, runs, target, nowMs } = overview;
  if (backups === undefined)
    return toSection(
      'not known',
      `<p>${runs?.silent.has(target.taskQueue) === true ? 'Only a worker can read them.' : 'A worker is reading them…'}</p>`,
    );
  const sets = judgeSets(overview);
  const none = `<p>No set has a schedule. <code>${escapeHtml(toTyped('temporal-hbase backup schedule apply --help'))}</code> shows how to begin.</p>`;
  const cards = sets.map(({ name, anchor, state, why, found }) => {
    const content =
      found === undefined
        ? `${escapeHtml(name)}</h3>${renderTrouble(why, 'error')}`
        : renderSet(found, { overview, toTyped });
    return `<article id="${anchor}" class="card ${state}"><h3>${renderBadge(state)} ${content}</article>`;
  });
  return toSection(
    `${plural(sets.length, 'set')}, read ${formatDuration(Math.max(0, nowMs - backups.readAtMs))} ago`,
    cards.join('\n') || none,
  );
}

function toSection(about: string, html: string): string {
  return renderSection({ id: 'sets', title: 'Backups', about }, html);
}

function renderSet(
  { status, catalogue, place }: FoundSet,
  { overview, toTyped }: { overview: Overview; toTyped: ToTyped },
): string {
  const { target, nowMs } = overview;
  const { set, cluster, problems, lastComplete, nextRunAt, archive } = status;
  const own = catalogue.backups.filter((backup) => backup.set === set && backup.cluster === cluster);
  const usable = own.filter(
    ({ failed, damaged, expiringSince }) => failed === 0 && damaged === 0 && expiringSince === undefined,
  );
  const name =
    nextRunAt === undefined ? escapeHtml(set) : renderLink(toScheduleLink(target, toScheduleId('backup', set)), set);
  return [
    `${name} <small>${escapeHtml(`${cluster} → ${place.root}`)}</small></h3>`,
    ...problems.map(({ level, message, fix }) =>
      renderTrouble(toTyped(fix === undefined ? message : `${message} → ${fix}`), level),
    ),
    renderFacts([
      [
        'Last backup',
        lastComplete === undefined
          ? 'none'
          : `${formatSince(lastComplete.finishedAt, nowMs)} ago<small>${formatBytes(lastComplete.bytes)}</small>`,
      ],
      ['Last drill', describeDrill(own, nowMs)],
      ['Next run', nextRunAt === undefined ? 'no schedule is active' : formatShortTime(nextRunAt)],
    ]),
    renderRestorableBar({
      archive,
      backupsMs: usable.map(({ endMs }) => endMs),
      untilMs: overview.backups?.readAtMs ?? nowMs,
    }),
    `<details><summary>All of its status</summary>${renderTable([], listFacts(status))}</details>`,
  ].join('');
}

function describeDrill(backups: readonly BackupSummary[], nowMs: number): string {
  const drills = backups.flatMap(({ lastDrill }) => lastDrill ?? []);
  const last = drills.toSorted((a, b) => a.finishedAt.localeCompare(b.finishedAt)).at(-1);
  if (last === undefined) return 'never';
  const took = last.result === 'equal' ? `<small>restored in ${formatDuration(last.restoreMs)}</small>` : '';
  return `${escapeHtml(last.result)}, ${formatSince(last.finishedAt, nowMs)} ago${took}`;
}
