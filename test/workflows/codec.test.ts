import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { Worker } from '@temporalio/worker';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkOpenRuns } from '../../client/runs/check-open-runs.ts';
import { listOpenRuns } from '../../client/temporal/list-open-runs.ts';
import { connectClient, resolveTarget } from '../../client/temporal/connect-client.ts';
import { toDataConverter } from '../../client/temporal/remote-codec.ts';
import { toReportedFailure } from '../../client/temporal/reported-failure.ts';
import { waitUntil } from '../support/wait-until.ts';
import { IN_PROCESS } from './in-process.ts';
import { createStubSteps } from './stub-steps.ts';
import { startWorkflowEnvironment, until, type WorkflowEnvironment } from './workflow-environment.ts';

interface JsonPayload {
  metadata: Record<string, string>;
  data: string;
}

/** Of a payload, as `binary/encrypted`: its JSON, reversed. */
const ENCRYPTED = Buffer.from('binary/encrypted').toString('base64');
const reverse = (data: Buffer) => Buffer.from(data.toReversed());
const CODEC = {
  '/encode': (payload: JsonPayload): JsonPayload => ({
    metadata: { encoding: ENCRYPTED },
    data: reverse(Buffer.from(JSON.stringify(payload))).toString('base64'),
  }),
  '/decode': ({ data }: JsonPayload): JsonPayload =>
    JSON.parse(reverse(Buffer.from(data, 'base64')).toString()) as JsonPayload,
};

/** As the Web UI knows one: only who has the password is answered. */
const server = createServer((request, response) => void answer(request, response));

async function answer(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  const change = CODEC[request.url as keyof typeof CODEC];
  if (request.headers.authorization !== 'Bearer s3cret') return response.writeHead(401).end();
  const { payloads } = JSON.parse(await text(request)) as { payloads: JsonPayload[] };
  return response.end(JSON.stringify({ payloads: payloads.map(change) }));
}

let env: WorkflowEnvironment;
beforeAll(async () => {
  env = await startWorkflowEnvironment();
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterAll(async () => {
  server.close();
  await env.stop();
});

const targetOf = (variables: NodeJS.ProcessEnv) =>
  resolveTarget({ address: env.temporal.address }, { TEMPORAL_CONFIG_FILE: '/nowhere/temporal.toml', ...variables });

test('the CLI reads encrypted payloads through the codec server, and reports a missing codec', async () => {
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const variables = { TEMPORAL_CODEC_ENDPOINT: endpoint, TEMPORAL_CODEC_AUTH: 'Bearer s3cret' };
  const target = targetOf(variables);
  const taskQueue = randomUUID();
  const workflowId = randomUUID();
  const worker = await Worker.create({
    connection: env.temporal.nativeConnection,
    dataConverter: toDataConverter(target),
    workflowBundle: { code: env.bundledCode },
    activities: createStubSteps([], {}).activities,
    taskQueue,
    ...IN_PROCESS,
  });
  await using reader = await connectClient(target);
  await worker.runUntil(reader.client.workflow.execute('checkClusters', { taskQueue, workflowId, args: [{}] }));

  const { events } = await reader.client.workflow.getHandle(workflowId).fetchHistory();
  const input = events?.[0]?.workflowExecutionStartedEventAttributes?.input?.payloads?.[0];
  expect(Buffer.from(input?.metadata?.['encoding'] ?? '').toString()).toBe('binary/encrypted');

  const codeOf = async (env: NodeJS.ProcessEnv) => {
    await using other = await connectClient(targetOf(env));
    try {
      await other.client.workflow.getHandle(workflowId).result();
      return 'read';
    } catch (error) {
      return toReportedFailure(error).code;
    }
  };
  expect(await codeOf(variables)).toBe('read');
  expect(await codeOf({})).toBe('temporal.codec');
  expect(await codeOf({ ...variables, TEMPORAL_CODEC_AUTH: 'Bearer wrong' })).toBe('temporal.codec');
});

test('check replays an encrypted history through the codec server, and gives no verdict without it', async () => {
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const taskQueue = randomUUID();
  const queue = { TEMPORAL_HBASE_TASK_QUEUE: taskQueue };
  const variables = { ...queue, TEMPORAL_CODEC_ENDPOINT: endpoint, TEMPORAL_CODEC_AUTH: 'Bearer s3cret' };
  await using connected = await connectClient(targetOf(variables));
  const worker = await Worker.create({
    connection: env.temporal.nativeConnection,
    dataConverter: toDataConverter(connected.target),
    workflowBundle: { code: env.bundledCode },
    activities: createStubSteps(['shop:a']).activities,
    taskQueue,
    ...IN_PROCESS,
  });
  const handle = await connected.client.workflow.start('migrateTables', {
    taskQueue,
    workflowId: 'secret',
    args: [{}],
  });
  await worker.runUntil(until(handle, ({ canCutOver }) => canCutOver));
  const isListed = async () => (await listOpenRuns(connected.client)).length === 1;
  await waitUntil('only the migration is listed', isListed, 30_000);

  const check = async (given: NodeJS.ProcessEnv) => {
    await using other = await connectClient(targetOf(given));
    return await checkOpenRuns(other, { note: () => undefined });
  };
  expect(await check(variables)).toMatchObject({ facts: [{ value: '1 of 1 run' }], findings: [] });
  for (const given of [queue, { ...variables, TEMPORAL_CODEC_AUTH: 'Bearer wrong' }])
    expect(await check(given)).toMatchObject({
      facts: [{ value: '0 of 1 run' }],
      findings: [{ code: 'run.not-replayed', subject: 'secret', fix: expect.stringContaining('TEMPORAL_CODEC_') }],
    });
});
