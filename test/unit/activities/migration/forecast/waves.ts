import { REQUEST } from '../../steps/steps-fixture.ts';

/** A table whose regions are spread evenly over some servers. */
export function createReopened({ regions = 1, servers = 1, pausesMs = 0 }) {
  const shares = new Map(Array.from({ length: servers }, (_, at) => [`rs${at}`, 1 / servers]));
  return { regions, shares, pausesMs, dispatchMs: 450 };
}

/** The input of a forecast for tables that are alike, named `t0`, `t1` and so on. */
export function createWave({ tables = 1, regions = 1, servers = 1, pausesMs = 0, sizeBytes = 0, fence = 'readonly' }) {
  const names = Array.from({ length: tables }, (_, at) => `t${at}`);
  const reopened = createReopened({ regions, servers, pausesMs });
  return {
    tables: names.map((table) => ({ table, regions, sizeBytes })),
    request: { ...REQUEST, cutover: { ...REQUEST.cutover, fence } },
    reopening: { tables: new Map(names.map((table) => [table, reopened])), slowdown: 1 },
  };
}
