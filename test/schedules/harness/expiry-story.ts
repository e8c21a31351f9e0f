import { expect } from 'vitest';
import { type BackupStory, createBackupStory, findBroken, findLeft, PLACE, ROOT } from './backup-story.ts';

export const EXPIRY = { ...PLACE, keep: { last: 1 } };

export async function threeBackups(seed = 1): Promise<{ story: BackupStory; backups: string[] }> {
  const story = await createBackupStory(seed);
  const backups = [];
  for (let count = 0; count < 3; count += 1) backups.push(await story.backUp());
  return { story, backups };
}

export async function listIds({ settle, catalogue }: BackupStory): Promise<string[]> {
  return (await settle(catalogue.readOutlines('all'))).backups.map(({ record }) => record.id);
}

export async function expectSound(story: BackupStory): Promise<void> {
  expect([...(await findBroken(story)), ...(await findLeft(story))]).toEqual([]);
}

export function listPaths({ old }: BackupStory, folder = ''): string[] {
  return [...old.state.fileSystem.nodes.keys()].filter((path) => path.startsWith(`${ROOT}/${folder}`));
}

/** Everything is in the trash, and nothing happens for ten minutes. */
export async function startUntilGrace({ simulator, clock, ...story }: BackupStory) {
  const handle = simulator.start('expireBackups', { workflowId: 'expiry', input: EXPIRY });
  await clock.runUntil(() => listPaths({ simulator, clock, ...story }, '.temporal-hbase/trash').length > 0);
  await clock.runFor(30_000);
  return handle;
}
