import { expect, test } from 'vitest';
import { findBusiestServer } from '../../../../../activities/migration/planning/find-busiest-server.ts';

const SERVERS = {
  a: ['rs1', 'rs1', 'rs1', 'rs2'],
  b: ['rs1', 'rs1', undefined],
  off: ['rs2', 'rs2', 'rs2', 'rs2', 'rs2'],
};
const source = { listRegions: async (table) => SERVERS[table].map((server) => ({ server })) };

const find = ({ fence = 'readonly', settings = {} }) =>
  findBusiestServer(source, {
    request: { cutover: { fence } },
    tables: Object.keys(SERVERS).map((table) => ({ table, source: { enabled: table !== 'off', regions: 4 } })),
    source: { facts: { settings, liveServers: ['rs1', 'rs2', 'rs3'] } },
  });

test('counts the regions of all enabled tables, and names only the settings that are in the way', async () => {
  const settings = {
    'hbase.regionserver.executor.openregion.threads': '100',
    'hbase.reopen.table.regions.progressive.batch.size.max': '2',
    'hbase.reopen.table.regions.progressive.batch.backoff.ms': '500',
  };
  expect(await find({ settings })).toEqual({
    server: 'rs1',
    regions: 5,
    balancedRegions: 2,
    limitingSettings: {
      'hbase.regionserver.executor.closeregion.threads': '3',
      'hbase.reopen.table.regions.progressive.batch.size.max': '2',
    },
  });
});

test('the fence of an application reopens nothing', async () => {
  expect(await find({ fence: 'command' })).toBeUndefined();
});
