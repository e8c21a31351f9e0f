import { readFileSync } from 'node:fs';

export const readPage = (name: string): string => readFileSync(new URL(`../../docs/${name}`, import.meta.url), 'utf8');

/** Every TypeScript block of docs/plugin.md, by the file name in its first line. */
export function readPluginPrograms(): Record<string, string> {
  const blocks = [...readPage('plugin.md').matchAll(/^```ts\n(.*?)^```/gms)].map(([, code = '']) => code);
  return Object.fromEntries(
    blocks.map((code) => {
      const name = /^\/\/ ([\w-]+\.ts)\n/.exec(code)?.[1];
      if (name === undefined) throw new Error(`A program of docs/plugin.md does not begin with its name:\n${code}`);
      return [name, code];
    }),
  );
}
