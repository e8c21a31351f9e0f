import { expect, test } from 'vitest';
import { toUiLink } from '../../../../workflows/contract/alerts.ts';
import { resolveTarget } from '../../../../client/temporal/connect-client.ts';

const EMPTY = { TEMPORAL_CONFIG_FILE: '/nowhere/temporal.toml' };

test.each([
  [
    'what TEMPORAL_UI_URL says',
    { TEMPORAL_ADDRESS: 'host:7233', TEMPORAL_UI_URL: 'https://ui.example/' },
    'https://ui.example',
  ],
  ['the one of Temporal Cloud', { TEMPORAL_ADDRESS: 'ns.a1b2.tmprl.cloud:7233' }, 'https://cloud.temporal.io'],
  [
    'that of Temporal Cloud for an API key endpoint',
    { TEMPORAL_ADDRESS: 'us-east-1.aws.api.temporal.io:7233' },
    'https://cloud.temporal.io',
  ],
  ['the one beside a development server', { TEMPORAL_ADDRESS: 'host:7233' }, 'http://host:8233'],
])('the URL of the Web UI is %s', (_title, env, uiUrl) => {
  expect(resolveTarget({}, { ...EMPTY, ...env }).uiUrl).toBe(uiUrl);
});

test('a link to the Web UI escapes the namespace and the workflow ID', () => {
  const target = { ...resolveTarget({ namespace: 'my ns' }, EMPTY), uiUrl: 'http://ui' };
  expect(toUiLink(target, 'migrate-a/b')).toBe('http://ui/namespaces/my%20ns/workflows/migrate-a%2Fb');
});

test('a connection flag overrides the environment', () => {
  const target = resolveTarget({ address: 'flag:1' }, { ...EMPTY, TEMPORAL_ADDRESS: 'env:2' });
  expect(target).toMatchObject({ address: 'flag:1', namespace: 'default', taskQueue: 'hbase' });
});

test('a profile that temporal.toml lacks is an invalid request, not an internal error', () => {
  expect(() => resolveTarget({ profile: 'nope' }, EMPTY)).toThrow(
    expect.objectContaining({ code: 'request.invalid', message: expect.stringContaining("'nope' not found") }),
  );
});
