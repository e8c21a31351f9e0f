import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { z } from 'zod';
import { type CommandSource, listTypedNames } from './typed-names.ts';

/**
 * Every public name of the sources in `root`, sorted, each as `<group>: <name>`. The sources may be those of a release, so
 * tables are found by their name and not by their file.
 */
export async function listPublicNames(root: string): Promise<string[]> {
  const tree = new SourceTree(root);
  const commands = await listCommands(tree);
  const names = [
    ...listTypedNames(root, await locateCommands(tree, commands)),
    ...commands.flatMap(listOptions),
    ...(await listTemporalNames(tree)),
    ...(await listInputFields(tree)),
    ...(await listCodes(tree)),
    ...(await listMetrics(tree)),
  ];
  return [...new Set(names.map((name) => name.replace(/: +\.?/, ': ')))].toSorted();
}

class SourceTree {
  readonly root: string;
  readonly texts: Map<string, string>;

  constructor(root: string) {
    this.root = root;
    const files = globSync('{activities,client,worker,workflows}/**/*.ts', { cwd: root });
    this.texts = new Map(files.map((file) => [file, readFileSync(path.join(root, file), 'utf8')]));
  }

  /** Each export whose name matches the regular expression `name`. */
  async findAll<T>(name: string): Promise<{ file: string; constant: string; value: T }[]> {
    const declaration = new RegExp(`^export (?:const|function|async function) (${name})\\b`, 'gm');
    const found = [...this.texts].flatMap(([file, text]) =>
      [...text.matchAll(declaration)].map(([, constant = '']) => ({ file, constant })),
    );
    return Promise.all(
      found.map(async ({ file, constant }) => {
        const module = (await import(pathToFileURL(path.join(this.root, file)).href)) as Record<string, T>;
        return { file, constant, value: module[constant] as T };
      }),
    );
  }

  async find<T>(name: string): Promise<T> {
    const [first, second] = await this.findAll<T>(name);
    if (first === undefined || second !== undefined) throw new Error(`Exactly one file must export ${name}.`);
    return first.value;
  }
}

/** The parts of stricli's tree of commands that are read here. */
interface Route {
  getAllEntries?(): { name: { 'convert-camel-to-kebab': string }; target: Route }[];
  parameters?: {
    flags: Record<string, { kind: string; values?: string[] }>;
    positional: { parameters?: unknown[] };
  };
}

interface ListedCommand {
  command: string;
  route: Route;
}

async function listCommands(tree: SourceTree): Promise<ListedCommand[]> {
  const app = await tree.find<{ root: Route } | (() => { root: Route })>('app|createApp');
  const descend = (route: Route, words: string[]): ListedCommand[] =>
    route
      .getAllEntries?.()
      .flatMap(({ name, target }) => descend(target, [...words, name['convert-camel-to-kebab']])) ?? [
      { command: words.join(' '), route },
    ];
  return descend((typeof app === 'function' ? app() : app).root, []);
}

/** A command that is not exported is represented by the nearest exported group of commands. */
async function locateCommands(tree: SourceTree, commands: ListedCommand[]): Promise<CommandSource[]> {
  const exported = await tree.findAll<Route>('\\w+(?:Command|Routes)');
  return commands.map(({ command, route }) => {
    const source =
      exported.find(({ value }) => value === route) ??
      exported.find(({ value }) => value.getAllEntries?.().some(({ target }) => target === route));
    if (source === undefined) throw new Error(`No constant named …Command or …Routes defines "${command}".`);
    return { command, file: source.file, constant: source.constant, isGroup: source.value !== route };
  });
}

function listOptions({ command, route: { parameters } }: ListedCommand): string[] {
  const options = Object.entries(parameters?.flags ?? {}).flatMap(([name, { kind, values = [] }]) => {
    const option = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return [kind === 'boolean' ? option : `${option} <value>`, ...values.map((value) => `${option} ${value}`)];
  });
  const positional = (parameters?.positional.parameters ?? []).map((_, index) => `<argument ${index + 1}>`);
  return [`commands: ${command}`, ...[...options, ...positional].map((name) => `options of ${command}: ${name}`)];
}

async function listTemporalNames(tree: SourceTree): Promise<string[]> {
  const prefix = await tree.find<string>('ACTIVITY_PREFIX');
  const messages = await tree.findAll<Record<string, string> | string>(
    'MESSAGES|MOVE_MESSAGES|CHILD_MESSAGES|STATUS_QUERY|REQUEST_CURVES_QUERY',
  );
  return [
    ...Object.values(await tree.find<Record<string, string>>('WORKFLOW_TYPES')).map((type) => `workflows: ${type}`),
    ...Object.keys(await tree.find<object>('ACTIVITIES')).map((name) => `activities: ${prefix}${name}`),
    ...messages
      .flatMap(({ value }) => (typeof value === 'string' ? [value] : Object.values(value)))
      .map((name) => `signals, updates and queries: ${name}`),
    `task queues: ${await tree.find<string>('DEFAULT_TASK_QUEUE')}`,
  ];
}

/** The fields of the two files, and of each workflow's input as the command `input` prints them. */
async function listInputFields(tree: SourceTree): Promise<string[]> {
  const schemas = new Map<string, JsonSchema>();
  for (const [file, constant] of [
    ['the clusters file', 'inventorySchema'],
    ['the backups file', 'backupsSchema'],
  ] as const) {
    const schema = z.toJSONSchema(await tree.find<z.ZodType>(constant), { io: 'input', unrepresentable: 'any' });
    schemas.set(`fields of ${file}`, schema as JsonSchema);
  }
  const runApp = await tree.find<(words: string[], context: object) => Promise<void>>('runApp');
  for (const type of Object.values(await tree.find<Record<string, string>>('WORKFLOW_TYPES'))) {
    let printed = '';
    const process = { stdout: { write: (text: string) => (printed += text) }, stderr: { write: () => true } };
    await runApp(['input', type, '--json'], { process, env: {}, program: 'temporal-hbase' });
    // The command refuses a type that no person starts.
    const { schema = {} } = JSON.parse(printed) as { schema?: JsonSchema };
    schemas.set(`input of ${type}`, schema);
  }
  return [...schemas].flatMap(([group, schema]) => listFields(schema).map((field) => `${group}: ${field}`));
}

interface JsonSchema {
  properties?: Record<string, JsonSchema>;
  additionalProperties?: JsonSchema | boolean;
  items?: JsonSchema;
  anyOf?: JsonSchema[];
  oneOf?: JsonSchema[];
  enum?: unknown[];
  const?: unknown;
}

function listFields(schema: JsonSchema): string[] {
  const { properties = {}, additionalProperties, items, anyOf = [], oneOf = [] } = schema;
  const below = (prefix: string, inner: JsonSchema | boolean | undefined) =>
    typeof inner === 'object' ? listFields(inner).map((rest) => `${prefix}${rest}`) : [];
  return [
    ...Object.entries(properties).flatMap(([name, inner]) => [`.${name}`, ...below(`.${name}`, inner)]),
    ...below('.*', additionalProperties),
    ...below('[]', items),
    ...[...anyOf, ...oneOf].flatMap(listFields),
    ...[...(schema.enum ?? []), schema.const].flatMap((value) => (typeof value === 'string' ? [` = ${value}`] : [])),
  ];
}

async function listCodes(tree: SourceTree): Promise<string[]> {
  const failures = Object.entries(await tree.find<Record<string, { exit: number }>>('FAILURES'));
  const tables = (await tree.findAll<object>('[A-Z_]+_CODES')).filter(({ file }) => file.startsWith('workflows'));
  const listed = tables.flatMap(({ value }) => Object.keys(value));
  // The warnings of exports have no table, and release 0.1.0 has none at all: each check spells its code out.
  const spelled = [...tree.texts]
    .filter(([file]) => file.startsWith('activities'))
    .flatMap(([, text]) => [...text.matchAll(/\bcode: '(\w+\.[\w.-]+)'/g)].map(([, code = '']) => code))
    .filter((code) => !failures.some(([failure]) => failure === code));
  // The table has one row for all known bugs, and a request accepts each by its own code.
  const bugs = [...tree.texts.values()].flatMap((text) => text.match(/(?<=\bbug\(\s*')HBASE-\d+/g) ?? []);
  return [
    ...bugs.map((id) => `finding codes: bug.${id}`),
    ...failures.flatMap(([code, { exit }]) => [`failure codes: ${code}`, `exit codes: ${exit} for ${code}`]),
    ...[...listed, ...spelled].map((code) => `finding codes: ${code}`),
  ];
}

async function listMetrics(tree: SourceTree): Promise<string[]> {
  const metrics = await tree.find<Record<string, { name: string; kind: string; labels: string[] }>>('METRICS');
  return Object.values(metrics).flatMap(({ name, kind, labels }) => [
    `metrics: ${name} (${kind})`,
    ...labels.map((label) => `metrics: ${name}{${label}}`),
  ]);
}
