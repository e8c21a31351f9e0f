import { BACKUP_STORIES } from './backup-stories.ts';
import { CHANGE_STORIES } from './change-stories.ts';
import { HOLD_STORIES } from './hold-stories.ts';
import { MIGRATION_STORIES } from './migration-stories.ts';
import { MOVE_STORIES } from './move-stories.ts';
import { ROOT_COPY_STORIES } from './root-copy-stories.ts';
import { SMALL_STORIES } from './small-stories.ts';
import { SNAPSHOT_STORIES } from './snapshot-stories.ts';
import { TABLE_COPY_STORIES } from './table-copy-stories.ts';
import { WAIT_STORIES } from './wait-stories.ts';

/** Every story, with the name of its history. */
export const STORIES = [
  MIGRATION_STORIES,
  WAIT_STORIES,
  MOVE_STORIES,
  CHANGE_STORIES,
  HOLD_STORIES,
  BACKUP_STORIES,
  SNAPSHOT_STORIES,
  SMALL_STORIES,
  TABLE_COPY_STORIES,
  ROOT_COPY_STORIES,
]
  .flatMap((stories) => Object.entries(stories))
  .flatMap(([type, endings]) =>
    Object.entries(endings).map(([ending, play]) => ({ name: `${type}-${ending}`, type, play })),
  );
