import type { OperationStatus } from '../../../workflows/contract/operation-status.ts';
import type { RootCopyReport } from '../../../workflows/contract/root-copy/copy-root.ts';
import { COPY_ROOT, FENCE_COMMAND, SWITCH_COMMAND } from '../../model/model-deps.ts';
import { waitUntil } from '../../support/wait-until.ts';
import type { Site } from '../model-environment.ts';
import type { Handle } from '../workflow-environment.ts';

export const BY_HAND = { cluster: 'old', root: COPY_ROOT };
/** The modelled clusters file has these two commands. */
export const UNATTENDED = { ...BY_HAND, stop: FENCE_COMMAND, start: SWITCH_COMMAND, approval: 'automatic' };
export const COPIED_FILES = [
  'MasterData/data/master/store/r/info/1',
  'data/hbase/meta/r/info/1',
  'data/shop/a/.tabledesc/1',
  'data/shop/a/r/d/1',
  'hbase.version',
];

export function putFile({ source }: Site, path: string, content = 'a'): void {
  source.state.fileSystem.nodes.set(`/hbase/${path}`, { content, bytes: content.length, modifiedMs: 0 });
}

/** Tables, the files of a root directory, and commands that stop and start HBase. */
export async function withRoot(site: Site): Promise<void> {
  await site.addTables(['shop:a', 'shop:b']);
  for (const path of [...COPIED_FILES, 'oldWALs/1', 'peers/1/config']) putFile(site, path);
  for (const [command, down] of [
    [UNATTENDED.stop, 'stopped'],
    [UNATTENDED.start, undefined],
  ] as const) {
    site.commands.set(command, () => {
      site.source.state.down = down;
      return 0;
    });
  }
}

/** The model keeps rows apart from files: so the same cluster plays the one that was started on the copy. */
export async function startOnCopy(site: Site): Promise<void> {
  const { uri } = await site.run<RootCopyReport>('copyRoot', { ...UNATTENDED, move: true });
  const { state, cluster } = site.source;
  await cluster.files.create(`${uri}/hbase.id`, state.clusterId);
  Object.assign(state, { rootDir: uri, down: undefined });
}

export function untilBlocked(handle: Handle, code: string): Promise<void> {
  const isBlocked = async () =>
    (await handle.query<OperationStatus>('status')).blockers?.some((one) => one.code === code) === true;
  return waitUntil(`the run waits for ${code}`, isBlocked, 90_000);
}

export async function approveDowntime(handle: Handle): Promise<void> {
  await untilBlocked(handle, 'approval');
  await handle.signal('resume', { code: 'approval' });
  await untilBlocked(handle, 'hbase-stop');
}
