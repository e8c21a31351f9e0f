import pLimit from 'p-limit';
import { type CopierVerbs, formatFileLines, parseOutcomes, toRouteSettings } from './copier-verbs.ts';
import { type Call, VERBS } from './verbs.ts';

/** An agent has eight threads for long requests. The copies of all runs leave half of them to other work. */
export const COPIES_AT_ONCE = 4;
/** A file is read up to four times, and only a copy that hangs should be slower than 1 MB/s. */
const MS_PER_BYTE = 4 / 1_000;

/** Runs the copier in the agent of one gateway. */
export function createGatewayCopier(call: Call): CopierVerbs['runCopier'] {
  const inTurn = pLimit(COPIES_AT_ONCE);
  return async (route, files) => {
    const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
    const limitMs = VERBS.runCopier.limitMs + Math.ceil(bytes * MS_PER_BYTE);
    const request = { route: toRouteSettings(route), files: formatFileLines(files) };
    return parseOutcomes(await inTurn(() => call('runCopier', request, { limitMs })));
  };
}
