import { formatDuration } from '../quantities.ts';
import type { StoragePlace } from './catalogue.ts';
import type { CopiesStatus, SetQuestion, Trouble } from './set-status.ts';

/**
 * Counts where a set's data is stored, for the rule "three copies, two storages, one off-site". Reports late copies.
 */
export function judgeCopies({
  set,
  cluster,
  catalogue,
  objective,
  nowMs,
  hasBackups,
}: SetQuestion & { hasBackups: boolean }): {
  status: CopiesStatus;
  troubles: Trouble[];
} {
  const { copies, places } = catalogue;
  const roots = copies.map(({ root, place, unread, sets }) => {
    const own = sets.find((one) => one.set === set && one.cluster === cluster);
    const newest = own && { ...own.newest, ageMs: nowMs - Date.parse(own.newest.finishedAt) };
    return { root, place, unread, backups: own?.backups ?? 0, newest };
  });
  const standing = roots.filter(({ newest }) => newest !== undefined);
  const all = [...(hasBackups ? places : places.slice(0, 1)), ...standing.flatMap(({ place }) => place ?? [])];
  const status: CopiesStatus = {
    copies: all.length,
    storages: new Set(all.map(({ storage }) => storage)).size,
    offSite: countOffSite(all),
    roots: roots.map(({ place: _place, ...root }) => root),
  };
  const ages = standing.flatMap(({ newest }) => newest?.ageMs ?? []);
  return { status, troubles: [...judgeAge(ages, objective.copiedMs), ...roots.flatMap(judgeRoot)] };
}

/** Returns undefined if the clusters file does not give the sites of the storages. */
function countOffSite([live, ...others]: StoragePlace[]): number | undefined {
  const sites = others.flatMap(({ site }) => site ?? []);
  if (live?.site === undefined || sites.length === 0) return undefined;
  return sites.filter((site) => site.toLowerCase() !== live.site?.toLowerCase()).length;
}

function judgeAge(agesMs: readonly number[], copiedMs: number | undefined): Trouble[] {
  if (copiedMs === undefined) return [];
  const youngestMs = Math.min(...agesMs);
  if (youngestMs <= copiedMs) return [];
  const message =
    agesMs.length === 0
      ? 'no complete backup has a copy in another root'
      : `the newest backup with a copy in another root is ${formatDuration(youngestMs)} old, the objective is ${formatDuration(copiedMs)}`;
  return [{ code: 'uncopied', level: 'warn', message }];
}

function judgeRoot({ root, unread }: CopiesStatus['roots'][number]): Trouble[] {
  if (unread === undefined) return [];
  return [
    { code: 'uncopied', subject: root, level: 'warn', message: `the copies in ${root} cannot be read: ${unread}` },
  ];
}
