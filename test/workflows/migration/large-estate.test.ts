import { afterAll, beforeAll, expect, test } from 'vitest';
import { cliOn } from '../command-line.ts';
import { type ModelEnvironment, requestFor, type Site, startModelEnvironment } from '../model-environment.ts';

const NAMESPACES = ['billing', 'catalog', 'shop', 'telemetry'];
const TABLES = NAMESPACES.flatMap((name) => Array.from({ length: 20 }, (_, at) => `${name}:customer_events_${at}`));
const SCREEN_LINES = 24;

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

/** 80 tables in 4 namespaces on 30 servers. */
function withEstate(use: (site: Site, type: (words: string) => Promise<string>) => Promise<void>): Promise<void> {
  return env.withWorld(
    async (site) => {
      for (const name of NAMESPACES) site.source.state.namespaces.add(name);
      await site.addTables(TABLES);
      const cli = cliOn(env, site.taskQueue);
      await use(site, async (words) => (await cli(words.split(' '))).stdout.trimEnd());
    },
    { servers: 30 },
  );
}

test('advise fits one screen, and shows each table when it is asked for', () =>
  withEstate(async (site, type) => {
    for (const at of [3, 4]) await site.source.cluster.alterTable(`shop:customer_events_${at}`, { readOnly: true });
    const advise = (more: string) => type(`advise --source old --target new --tables ${more}`);
    const summary = await advise('*:*');
    expect(summary.split('\n').length).toBeLessThanOrEqual(SCREEN_LINES);
    expect(summary).toMatch(/^shop .* 20 remaining$/m);
    expect(summary).toContain('78 tables (20 in billing, 20 in catalog, 18 in shop, 20 in telemetry): migrate\n');
    expect(summary).toContain('2 tables (shop:customer_events_3, shop:customer_events_4): backup now');
    expect(summary).toMatch(/old must stay on:\n.*\n.*$/);

    const ofShop = await advise('shop:*');
    expect(ofShop.match(/^\w+:customer_events_\d+ .* remaining$/gm)).toHaveLength(20);
    expect(ofShop).toContain('shop:customer_events_4 is READONLY');

    const [, ...entries] = JSON.parse(await advise('*:* --json')) as object[];
    expect(entries.map((entry) => Object.keys(entry).join())).toEqual(Array(79).fill('table,way,why,loses'));
  }));

test('status counts the tables, and no line of --watch is longer than 160 characters', () =>
  withEstate(async (site, type) => {
    await site.start(requestFor(['*:*'], { approval: 'automatic', maxWritePause: '10m' }), 'migrate-estate');
    const log = await type('status migrate-estate --watch');
    expect(log.split('\n').filter(({ length }) => length > 160)).toEqual([]);
    expect(log).toMatch(/^copying; 80 tables: \d+ \w+, \d+ \w+/m);
    expect(log).toMatch(/^done; 80 tables cut-over/m);
    expect(log.match(/it stays disabled/g)).toHaveLength(1);
    expect(log).toContain('(temporal-hbase unfence old billing:customer_events_');
    expect(log).toContain('likewise for 79 more tables: 19 in billing, 20 in catalog, 20 in shop, 20 in telemetry');

    expect((await type('status migrate-estate')).split('\n').length).toBeLessThanOrEqual(SCREEN_LINES);
    const { tables, residues } = JSON.parse(await type('status migrate-estate --json'));
    expect([tables.length, residues.length]).toEqual([80, 80]);
  }));
