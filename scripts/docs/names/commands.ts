/** Lists the commands, each with its options and the place in the sources that defines it. */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { createApp } from '../../../client/app.ts';
import { ROOT } from './sources.ts';

export interface ListedCommand {
  name: string;
  options: string[];
  file: string;
  constant: string;
  /** The command is not exported, and the constant is the group of commands that it is in. */
  isGroup: boolean;
}

/** The parts of stricli's tree of commands that are read here. */
interface Route {
  getAllEntries?(): readonly { name: { 'convert-camel-to-kebab': string }; target: Route }[];
  parameters?: { flags?: object };
}

type Exported = Map<Route | undefined, Pick<ListedCommand, 'file' | 'constant'>>;

export async function listCommands(): Promise<ListedCommand[]> {
  const exported = await findExported();
  const descend = (route: Route, words: string[], group?: Route): ListedCommand[] => {
    const entries = route.getAllEntries?.();
    if (entries !== undefined)
      return entries.flatMap(({ name, target }) => descend(target, [...words, name['convert-camel-to-kebab']], route));
    const name = words.join(' ');
    const source = exported.get(route) ?? exported.get(group);
    if (source === undefined) throw new Error(`No constant named …Command or …Routes defines "${name}".`);
    const options = Object.keys(route.parameters?.flags ?? {}).map(toOption);
    return [{ name, options, ...source, isGroup: !exported.has(route) }];
  };
  return descend(createApp().root, []);
}

const toOption = (flag: string): string => `--${flag.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

async function findExported(): Promise<Exported> {
  const exported: Exported = new Map();
  for (const file of globSync('client/commands/**/*.ts', { cwd: ROOT })) {
    const url = pathToFileURL(path.join(ROOT, file));
    for (const [, constant = ''] of readFileSync(url, 'utf8').matchAll(/^export const (\w+(?:Command|Routes))\b/gm)) {
      const module = (await import(url.href)) as Record<string, Route>;
      exported.set(module[constant], { file, constant });
    }
  }
  return exported;
}
