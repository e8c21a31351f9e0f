import { expect, test } from 'vitest';
import { MIGRATION } from '../../../workflows/contract/migration/requests/migrate-tables.ts';
import { CHILD_TYPES, WORKFLOW_TYPES } from '../../../workflows/contract/workflow-types.ts';
import { runCli } from './run-cli.ts';

test.each(Object.values(WORKFLOW_TYPES).filter((name) => !CHILD_TYPES.includes(name)))(
  'input %s: prints an example with every required field, and its schema',
  async (workflowType) => {
    const { stdout, exitCode } = await runCli(['input', workflowType, '--json']);
    const { example, schema } = JSON.parse(stdout) as { example: object; schema: { required?: string[] } };
    expect(Object.keys(example)).toEqual(expect.arrayContaining(schema.required ?? []));
    expect(exitCode).toBe(0);
  },
);

test('input of an unknown type: exits with 2 and names the known types', async () => {
  const { stderr, exitCode } = await runCli(['input', 'migrate']);
  expect(stderr).toMatch(/migrateTables.*cleanRun/);
  expect(exitCode).toBe(2);
});

test('--version: prints the version of the package', async () => {
  const { stdout } = await runCli(['--version']);
  expect(stdout).toMatch(/^\d+\.\d+\.\d+\n$/);
});

test.each([
  ['migrat', 'there is no command "migrat"; did you mean `migrate`?'],
  ['statsu', 'there is no command "statsu"; did you mean `status`?'],
  [
    'abort migrate-dc',
    'there is no command "abort". To stop a run and undo it: temporal-hbase cancel <workflow-id>. All commands: temporal-hbase --help',
  ],
  [
    'restore',
    'there is no command "restore". To restore tables from a backup: temporal-hbase backup restore --help. All commands: temporal-hbase --help',
  ],
  ['constructor', 'there is no command "constructor". All commands: temporal-hbase --help'],
  ['help', 'there is no command "help". All commands: temporal-hbase --help'],
  ['status', 'the argument <workflow-id> is missing'],
  ['status a b', '"b" is too much: the command takes one argument'],
  ['status a --wach', 'there is no option --wach; did you mean --watch?'],
  ['status a -x', 'there is no option -x'],
  ['status a --watch=5', '--watch takes no value, but "5" is given'],
  ['migrate --fence hope', '--fence "hope" must be one of readonly, disable, command, hold'],
  ['migrate --source a --source b', '--source must be given once, not as "a" and "b"'],
  ['migrate --source --target', '--source needs a value, before --target'],
  ['backup show --cluster old 20261121T071500Z-k3x9', '--root is needed, with a value'],
  ['backup expire --keep-last x', '--keep-last "x" must be a whole number'],
  ['tune w --mappers 0', '--mappers "0" must be a whole number from 1 to 1000'],
  ['sandbox up --region-servers 0', '--region-servers "0" must be a whole number from 1 to 99'],
])('%s: exits with 2 and one line that says why, and connects to nothing', async (line, message) => {
  const { stdout, stderr, exitCode, connects } = await runCli(line.split(' '));
  expect({ stdout, stderr, exitCode, connects }).toEqual({
    stdout: '',
    stderr: `error request.invalid: ${message}\n`,
    exitCode: 2,
    connects: [],
  });
  // A script reads the same as a document.
  const { document } = await runCli([...line.split(' '), '--json']);
  expect(document()).toMatchObject({ error: { code: 'request.invalid', message, exitCode: 2 } });
});

test('a count out of range is reported together with the other mistakes of the request', async () => {
  const line = 'migrate --source a --target a --tables t --disk-limit-percent 200 --mappers 0';
  const { stderr, exitCode, connects } = await runCli(line.split(' '));
  expect({ exitCode, connects }).toEqual({ exitCode: 2, connects: [] });
  expect(stderr).toContain('copy.mappers: 0 must be a whole number from 1 to 1000');
  expect(stderr).toContain('diskLimitPercent: 200 must be a whole number from 50 to 99');
  expect(stderr).toContain('target: "a" is also the source');
});

test('input migrateTables: prints an example that parses, and the schema', async () => {
  const { stdout, exitCode } = await runCli(['input', 'migrateTables']);
  const [example = '', schema = ''] = stdout.split('\n\n');
  expect(MIGRATION.parse(JSON.parse(example))).toHaveProperty('request');
  expect(JSON.parse(schema)).toMatchObject({ type: 'object' });
  expect(exitCode).toBe(0);
});

test('input migrateTables --json: prints one JSON document', async () => {
  const { document } = await runCli(['input', 'migrateTables', '--json']);
  expect(document()).toMatchObject({ example: { source: 'old' }, schema: { type: 'object' } });
});

test('input of an unknown type --json: exits with 2 and prints the failure as JSON', async () => {
  const { document, exitCode, stderr } = await runCli(['input', 'nonsense', '--json']);
  expect(exitCode).toBe(2);
  expect(document()).toMatchObject({ error: { code: 'request.invalid', exitCode: 2 } });
  expect(stderr).toContain('migrateTables');
});

test.each([
  ['compare', '--source, --target, --tables'],
  ['backup now', '--cluster, --tables, --root'],
])('%s without options: names the options that it needs, not JSON fields', async (line, options) => {
  const { stderr, exitCode } = await runCli(line.split(' '));
  expect(exitCode).toBe(2);
  expect(stderr).toContain(`error request.invalid: give ${options}, or a file by --input`);
});

test('without a Temporal server, a command exits with 13 and says what to do', async () => {
  const { exitCode, stderr } = await runCli(['status', 'migrate-x']);
  expect(exitCode).toBe(13);
  expect(stderr).toMatch(/^error temporal.unreachable: .*\n {2}do: .*--address host:port/);
});

test('the connection flags are passed to the connection', async () => {
  const flags = ['--address', 'h:1', '--namespace', 'n', '--profile', 'p', '--task-queue', 'q'];
  const { connects } = await runCli(['list', ...flags]);
  expect(connects).toMatchObject([{ address: 'h:1', namespace: 'n', profile: 'p', taskQueue: 'q' }]);
});

test('worker without a clusters file: says how to give one', async () => {
  const { exitCode, stderr } = await runCli(['worker']);
  expect(exitCode).toBe(3);
  expect(stderr).toContain('TEMPORAL_HBASE_CLUSTERS');
});

test.each([
  ['migrate --input nowhere.json', 'the request in nowhere.json could not be read: it does not exist'],
  ['migrate --input .', 'the request in . could not be read: it is a folder'],
  ['backup schedule apply nowhere.yaml', 'nowhere.yaml: it does not exist. Create one, for example:'],
])('%s: says why the file cannot be read', async (line, message) => {
  expect((await runCli(line.split(' '))).stderr).toContain(message);
});
