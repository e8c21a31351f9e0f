import { ARCHIVE, IN_FLIGHT_MS, live, tick } from '../../workflows/backup/archive-site.ts';
import {
  backUp,
  exportByHand,
  exportedFiles,
  holdAt,
  PLACE,
  untilReportedAfter,
  write,
} from '../../workflows/backup/backup-site.ts';
import { BACKUP_ROOT, COPY_ROOT } from '../../model/model-deps.ts';
import { chain, EXPORT, IMPORT, later } from '../../workflows/backup/export-site.ts';
import { cut, ended, launched, type Stage, type Stories, untilIdle } from './story.ts';

const TABLES = ['shop:a', 'shop:b'];
const AS = { as: { suffix: '_then' } };

const withTables = ({ addTables }: Stage): Promise<void> => addTables(TABLES);

async function backedUp(stage: Stage): Promise<void> {
  await withTables(stage);
  await backUp(stage, { digests: true });
}

/** With more tables than lanes, so that the histories show in which order the lanes take them. */
async function widelyBackedUp(stage: Stage): Promise<void> {
  await stage.addTables(Array.from({ length: 12 }, (_, index) => `shop:t${index}`));
  await backUp(stage, { digests: true });
}

async function withDeletedRow(stage: Stage): Promise<void> {
  await backedUp(stage);
  stage.source.mutate('shop:a', { row: '10', family: 'd', qualifier: '', type: 'delete-family' });
}

async function twiceBackedUp(stage: Stage): Promise<void> {
  await backedUp(stage);
  write(stage.source, 'shop:a', ['10', '00']);
  await backUp(stage);
}

async function archived(stage: Stage): Promise<void> {
  await withTables(stage);
  await tick(stage);
  write(stage.source, 'shop:a', ['30', 'aa']);
  await untilReportedAfter(stage, Date.now() + IN_FLIGHT_MS);
}

async function exported(stage: Stage): Promise<void> {
  await withTables(stage);
  later(stage);
}

async function exportedByHand(stage: Stage): Promise<void> {
  await withTables(stage);
  await exportByHand(stage, { of_a: 'shop:a', of_b: 'shop:b' });
}

const ADOPTION = { ...PLACE, snapshots: ['of_a', 'of_b'], set: 'shop', digests: true };
const RESTORE = { ...PLACE, set: 'shop', ...AS };
const SOME_ROWS = { ...PLACE, set: 'shop', tables: ['shop:a'], families: ['d'] };
const COPY = { ...PLACE, copies: [{ root: COPY_ROOT }] };
const DRILL = { ...PLACE, cluster: 'new' };
const EXPIRY = { ...PLACE, keep: { last: 1 } };
const STOP = { ...PLACE, set: 'shop' };
const INTO = { ...IMPORT, ...AS };

async function toInstant(stage: Stage) {
  const { instantMs } = await live(stage);
  return ended(await stage.launch('restoreTables', { ...RESTORE, to: new Date(instantMs).toISOString() }));
}

async function damaged(stage: Stage): Promise<void> {
  await backedUp(stage);
  for (const [, node] of exportedFiles(stage, 'shop:a'))
    node.payload = (node.payload as { value: string }[]).map((cell) => ({ ...cell, value: 'ee' }));
}

async function withoutHolder(stage: Stage): Promise<void> {
  await archived(stage);
  for (const id of stage.source.state.peers.keys()) await stage.source.cluster.removePeer(id);
}

async function withProtectedRoot(stage: Stage): Promise<void> {
  await withTables(stage);
  Object.assign(stage.roots.get(BACKUP_ROOT)!, { protect: 'hdfsSnapshots' });
}

async function afterPauses(stage: Stage) {
  await withTables(stage);
  const held = holdAt(stage, { cluster: 'old', verb: 'takeSnapshot' });
  const handle = await stage.launch('backUpTables', ARCHIVE);
  await held.seen();
  await handle.signal('pause', { by: 'ann' });
  await handle.executeUpdate('resume', { args: [{ by: 'ann' }] });
  await handle.executeUpdate('pause', { args: [{ by: 'ann' }] });
  held.release();
  await untilIdle(handle);
  await handle.signal('resume', { by: 'ann' });
  return ended(handle);
}

export const BACKUP_STORIES: Stories = {
  backUpTables: {
    'completed-twelve-tables': launched(
      'backUpTables',
      { ...PLACE, tables: ['shop:*'], digests: true },
      widelyBackedUp,
    ),
    completed: launched('backUpTables', ARCHIVE, backedUp),
    'completed-after-pauses': afterPauses,
    'completed-in-protected-root': launched('backUpTables', ARCHIVE, withProtectedRoot),
    failed: launched('backUpTables', { ...ARCHIVE, tables: ['shop:none'] }, withTables),
    ...cut({
      type: 'backUpTables',
      input: ARCHIVE,
      at: { cluster: 'old', verb: 'jobs.ensure' },
      prepare: withTables,
    }),
  },
  adoptSnapshots: {
    completed: launched('adoptSnapshots', ADOPTION, exportedByHand),
    failed: launched('adoptSnapshots', ADOPTION, withTables),
    ...cut({
      type: 'adoptSnapshots',
      input: ADOPTION,
      at: { cluster: 'old', verb: 'runCopier' },
      prepare: exportedByHand,
    }),
  },
  copyBackups: {
    completed: launched(
      'copyBackups',
      { ...COPY, copies: [{ root: COPY_ROOT, keep: { last: 2 }, move: true }] },
      twiceBackedUp,
    ),
    'completed-with-archive': async (stage) => {
      await live(stage);
      return ended(await stage.launch('copyBackups', COPY));
    },
    failed: launched('copyBackups', { ...COPY, root: 'none' }, withTables),
    ...cut({ type: 'copyBackups', input: COPY, at: { cluster: 'old', verb: 'placeManifest' }, prepare: backedUp }),
  },
  restoreTables: {
    'completed-twelve-tables': launched('restoreTables', RESTORE, widelyBackedUp),
    completed: launched('restoreTables', RESTORE, backedUp),
    'completed-to-instant': toInstant,
    'completed-some-rows': launched('restoreTables', SOME_ROWS, withDeletedRow),
    failed: launched('restoreTables', { ...RESTORE, tables: ['shop:none'] }, backedUp),
    ...cut({ type: 'restoreTables', input: RESTORE, at: { cluster: 'old', verb: 'cloneSnapshot' }, prepare: backedUp }),
  },
  testRestore: {
    'completed-twelve-tables': launched('testRestore', DRILL, widelyBackedUp),
    completed: launched('testRestore', DRILL, backedUp),
    failed: launched('testRestore', DRILL, damaged),
    ...cut({ type: 'testRestore', input: DRILL, at: { cluster: 'new', verb: 'digestRange' }, prepare: backedUp }),
  },
  expireBackups: {
    completed: launched('expireBackups', EXPIRY, twiceBackedUp),
    'completed-dry-run': launched('expireBackups', { ...EXPIRY, dryRun: true }, twiceBackedUp),
    failed: launched('expireBackups', { ...EXPIRY, keep: {} }),
    ...cut({
      type: 'expireBackups',
      input: EXPIRY,
      at: { cluster: 'old', verb: 'files.move' },
      prepare: twiceBackedUp,
    }),
  },
  archiveWals: {
    completed: launched('archiveWals', ARCHIVE, archived),
    failed: launched('archiveWals', ARCHIVE, withoutHolder),
    ...cut({ type: 'archiveWals', input: ARCHIVE, at: { cluster: 'old', verb: 'rollWals' }, prepare: archived }),
  },
  stopArchive: {
    completed: launched('stopArchive', STOP, archived),
    failed: launched('stopArchive', { ...STOP, root: 'none' }, archived),
    ...cut({ type: 'stopArchive', input: STOP, at: { cluster: 'old', verb: 'removePeer' }, prepare: archived }),
  },
  exportTables: {
    completed: launched('exportTables', EXPORT, exported),
    'completed-with-copy': launched('exportTables', { ...EXPORT, copyTo: COPY_ROOT }, exported),
    failed: launched('exportTables', { ...EXPORT, tables: ['none:*'] }, exported),
    ...cut({ type: 'exportTables', input: EXPORT, at: { cluster: 'old', verb: 'jobs.ensure' }, prepare: exported }),
  },
  importTables: {
    completed: launched('importTables', INTO, (stage) => chain(stage, { raw: true })),
    failed: launched('importTables', { ...INTO, chain: 'none' }, (stage) => chain(stage)),
    ...cut({
      type: 'importTables',
      input: INTO,
      at: { cluster: 'new', verb: 'jobs.ensure' },
      prepare: (stage) => chain(stage),
    }),
  },
};
