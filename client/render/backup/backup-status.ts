import { HEALTH_WORDS, worstLevel } from '../../../workflows/contract/findings.ts';
import type { ArchiveStatus, CopiesStatus, SetStatus } from '../../../workflows/contract/backup/set-status.ts';
import { formatBytes, formatDuration, plural } from '../../../workflows/contract/quantities.ts';
import { listRestorable } from './restorable-tables.ts';

/** The words of Nagios for each state. */
const NAGIOS_WORDS = { ...HEALTH_WORDS, error: 'CRITICAL' };

/** One line for each fact, in the style of Barman's `check`. */
export function formatSetStatus(status: SetStatus): string[] {
  const { set, cluster, level, problems, nextRunAt } = status;
  return [
    `Set ${set} of ${cluster}: ${HEALTH_WORDS[level]}`,
    ...listFacts(status).map(([name, value]) => `\t${name}: ${value}`),
    ...(nextRunAt === undefined ? [] : [`\tnext run: ${nextRunAt}`]),
    ...listRestorable(status).map(([tables, times]) => `\t${tables}: ${times}`),
    ...problems.map(({ level: how, message }) => `\t${HEALTH_WORDS[how]}: ${message}`),
  ];
}

/** The facts of a set in order, for the terminal and for the page. */
export function listFacts(status: SetStatus): [name: string, value: string][] {
  const { lastComplete, lastProven, restoreMs, backups, objective, archive, copies } = status;
  const complete = lastComplete ? `${lastComplete.id}, ${formatDuration(lastComplete.ageMs)} ago` : 'none';
  const proven = lastProven ? `${lastProven.id}, ${formatDuration(lastProven.ageMs)} ago` : 'never';
  const restore = restoreMs === undefined ? 'not measured' : `${formatDuration(restoreMs)}, measured by the last drill`;
  const facts: [name: string, value: string][] = [
    ['last complete', `${complete}${formatObjective(objective.rpoMs)}`],
    ['last proven', `${proven}${formatObjective(objective.provenMs)}`],
    ['restore time', restore],
  ];
  if (lastComplete)
    facts.push(['size', `${formatBytes(lastComplete.bytes)}, ${formatBytes(lastComplete.newBytes)} of it new`]);
  facts.push(['backups', String(backups)]);
  facts.push(['copies', formatCopies(copies)]);
  if (archive !== undefined) facts.push(['archived WALs', formatArchive(archive)]);
  return facts;
}

/** Describes the copies as the backup rule "3-2-1" counts them, in which the live tables are the first copy. */
function formatCopies({ copies, storages, offSite, roots }: CopiesStatus): string {
  const where = offSite === undefined ? 'no `site` is set, so off-site is unknown' : `${offSite} off-site`;
  const also = roots.map(({ root, newest }) =>
    newest === undefined ? `none in ${root}` : `newest in ${root}: ${newest.id}, ${formatDuration(newest.ageMs)} ago`,
  );
  return [`${copies} on ${storages} ${storages === 1 ? 'storage' : 'storages'}, ${where}`, ...also].join('; ');
}

function formatArchive({ wals, bytes, gaps, lastTickAt, windowMs }: ArchiveStatus): string {
  const chain = gaps === 0 ? '' : `, with ${plural(gaps, 'gap')}`;
  const tick = lastTickAt === undefined ? 'never archived' : `last archived ${lastTickAt}`;
  return `${wals}, ${formatBytes(bytes)}${chain}; kept for ${formatDuration(windowMs)}; ${tick}`;
}

/** One line with performance data, for Nagios and compatible monitors. */
export function formatNagios(sets: readonly SetStatus[]): string {
  const level = worstLevel(sets);
  const nameOf = ({ set, cluster }: SetStatus): string =>
    sets.some((other) => other.set === set && other.cluster !== cluster) ? `${set} of ${cluster}` : set;
  const problems = sets.flatMap((one) => one.problems.map(({ message }) => `${nameOf(one)}: ${message}`));
  const text = problems.length === 0 ? `${sets.length} sets` : problems.join('; ');
  const data = sets.flatMap((one) => {
    const { lastComplete, lastProven, restoreMs, archive } = one;
    const set = nameOf(one);
    return [
      ...(lastComplete
        ? [`'${set} age'=${seconds(lastComplete.ageMs)}s`, `'${set} bytes'=${lastComplete.bytes}B`]
        : []),
      ...(lastProven ? [`'${set} proven'=${seconds(lastProven.ageMs)}s`] : []),
      ...(restoreMs === undefined ? [] : [`'${set} restore'=${seconds(restoreMs)}s`]),
      ...(archive === undefined ? [] : [`'${set} gaps'=${archive.gaps}`]),
    ];
  });
  return `BACKUP ${NAGIOS_WORDS[level]} - ${text.replaceAll('|', '/')} | ${data.join(' ')}`.trimEnd();
}

function seconds(ms: number): number {
  return Math.round(ms / 1_000);
}

function formatObjective(objectiveMs: number | undefined): string {
  return objectiveMs === undefined ? '' : `, objective ${formatDuration(objectiveMs)}`;
}
