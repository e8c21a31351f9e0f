import { approveDowntime, BY_HAND, startOnCopy, UNATTENDED, withRoot } from '../../workflows/root-copy/root-site.ts';
import { cut, ended, launched, type Stage, type Stories } from './story.ts';

const OPEN = { cluster: 'old' };
const onCopy = (stage: Stage) => withRoot(stage).then(() => startOnCopy(stage));

export const ROOT_COPY_STORIES: Stories = {
  copyRoot: {
    completed: launched('copyRoot', { ...UNATTENDED, maxDowntime: '1h' }, withRoot),
    'completed-move': async (stage) => {
      await withRoot(stage);
      const handle = await stage.launch('copyRoot', { ...BY_HAND, move: true });
      await approveDowntime(handle);
      stage.source.state.down = 'stopped';
      return ended(handle);
    },
    failed: launched('copyRoot', { ...BY_HAND, root: 'unreachable' }, withRoot),
    ...cut({ type: 'copyRoot', input: UNATTENDED, at: { cluster: 'old', verb: 'listOpenFiles' }, prepare: withRoot }),
  },
  openRootCopy: {
    completed: launched('openRootCopy', OPEN, onCopy),
    failed: launched('openRootCopy', OPEN),
    ...cut({ type: 'openRootCopy', input: OPEN, at: { cluster: 'old', verb: 'digestRange' }, prepare: onCopy }),
  },
};
