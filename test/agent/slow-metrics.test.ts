import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { JRUBY } from '../../activities/hbase/jruby.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { writeAgent } from '../support/write-agent.ts';
import { createGatewayHost, installJRuby, NEWEST_JRUBY } from './gateway-host.ts';

const SCRIPT = new URL('slow-metrics.rb', import.meta.url).pathname;
const PAUSE_MS = 4_000;

test('the metrics of a server that pauses for some seconds are read', async () => {
  const host = await createGatewayHost(await installJRuby(NEWEST_JRUBY));
  onTestFinished(() => host.remove());
  const page = JSON.stringify({ beans: [{ mutationsWithoutWALCount: 7 }] });
  await using server = createServer((_request, response) => {
    setTimeout(() => response.end(page), PAUSE_MS);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const argv = [host.hbase, ...JRUBY, SCRIPT, await writeAgent(host.folder), String(port)] as const;
  expect(JSON.parse(await runProgramOrFail(argv, { timeoutMs: 120_000 }))).toEqual({ mutations: 7 });
});
