import { Failure } from '../../../../workflows/contract/failure.ts';
import { defineActivity } from '../../../step/define-step.ts';

/** The first attempts follow each other closely, since most outages are short. */
const PAUSE_MS_PER_ATTEMPT = 2_000;

/**
 * Asks the master and the file system for something small. While that fails as the blocked step has failed, each attempt
 * names the time of the next one, and needs no slot of the worker until then.
 */
export const waitForCluster = defineActivity({
  name: 'waitForCluster',
  on: ({ cluster }) => cluster,
  run: async ({ cluster: name, code, againMs }, { ctx, deps }) => {
    try {
      const cluster = await deps.cluster(name);
      await cluster.listTables();
      await cluster.readSpace();
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      // After another failure the blocked step may succeed, or it shows the new cause.
      if (error.code !== code) return { changed: false };
      const retryAfterMs = Math.min(againMs, ctx.attempt * PAUSE_MS_PER_ATTEMPT);
      throw new Failure(code, error.message, error.place, { retryAfterMs });
    }
    return { changed: false };
  },
});
