import { cancelAt, launched, type Stage, type Stories, terminateAt } from './story.ts';
import { TABLES } from './migration-stories.ts';

const COPY = { source: 'old', target: 'new', tables: ['shop:*'] };
/** CopyTable is about to be started. */
const AT = { cluster: 'old', verb: 'jobs.ensure' };

const withTables = ({ addTables }: Stage): Promise<void> => addTables(TABLES);

export const TABLE_COPY_STORIES: Stories = {
  copyTables: {
    completed: launched('copyTables', COPY, withTables),
    failed: launched('copyTables', { ...COPY, families: ['none'] }, withTables),
    cancelled: async (stage) => {
      await withTables(stage);
      return cancelAt(stage, AT, () => stage.launch('copyTables', COPY));
    },
    terminated: async (stage) => {
      await withTables(stage);
      return terminateAt(stage, AT, () => stage.launch('copyTables', COPY));
    },
  },
};
