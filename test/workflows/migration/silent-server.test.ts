import { afterAll, beforeAll, expect, test } from 'vitest';
import { cliOn } from '../command-line.ts';
import { ACCEPTED, type ModelEnvironment, requestFor, type Site, startModelEnvironment } from '../model-environment.ts';
import { until } from '../workflow-environment.ts';

const WAVE = '--source old --target new --tables shop:a';
const WRONG_CAUSES = /NTP|clock\.skew|info port|metrics\.unreadable/;

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

type Type = (words: string) => Promise<string>;

function withServers(use: (site: Site, type: Type) => Promise<void>): Promise<void> {
  return env.withWorld(
    async (site) => {
      await site.addTables(['shop:a']);
      await use(site, async (words) => {
        const { stdout, stderr } = await cliOn(env, site.taskQueue)(words.split(' '));
        return stdout + stderr;
      });
    },
    { servers: 30 },
  );
}

/** @returns the server, whose last report is 66 s old. */
function silence({ state }: Site['source']) {
  return Object.assign(state.servers[7]!, { silentSinceMs: state.clock.nowMs() - 66_000 });
}

test.concurrent('check and plan name a server that hangs, and blame neither clocks nor ports', () =>
  withServers(async (site, type) => {
    const { name } = silence(site.source);
    const [checked, planned] = await Promise.all([type('check old'), type(`plan ${WAVE}`)]);
    for (const text of [checked, planned]) {
      expect(text).toContain(`old: region server ${name} does not answer`);
      expect(text).not.toMatch(WRONG_CAUSES);
    }
    expect(checked).toMatch(/30 live .*, 1 not answering/);
    expect(planned).toMatch(/not accepted yet: .*cluster\.silent-server/);
  }),
);

test.concurrent(
  'a request that accepts cluster.silent-server runs beside a hanging server on the source and on the target',
  () =>
    withServers(async (site) => {
      for (const member of [site.source, site.target]) silence(member);
      const run = await site.start({
        ...requestFor(['shop:a']),
        acceptWarnings: [...ACCEPTED, 'cluster.silent-server'],
      });
      const { findings } = await until(run, ({ runId }) => Boolean(runId));
      expect(findings.filter(({ code }) => code === 'cluster.silent-server')).toMatchObject([
        { cluster: 'old', level: 'warn' },
        { cluster: 'new', level: 'info' },
      ]);
      await run.terminate();
    }),
);

test.concurrent('a wrong clock and unreachable metrics are reported as such, and not as a hanging server', () =>
  withServers(async ({ source: { state } }, type) => {
    state.servers[7]!.reportSkewMs = -66_000;
    state.traits.metricsOpen = false;
    const text = await type('check old');
    expect(text).toMatch(/clock\.skew.*metrics\.unreadable/s);
    expect(text).not.toContain('not answer');
  }),
);
