import { readFileSync, writeFileSync } from 'node:fs';
import { sha256 } from '../stored-data.ts';

const FILE = new URL('../public-names.txt', import.meta.url);

const HEAD = `# Every public name of the package, under the release that first had it. None may be removed or renamed.
# To add the new names of the sources: node test/releases/update-public-names.ts
# A name under [unreleased] may still be taken back: delete its line. docs/upgrading.md explains each overruled name.
`;

export const UNRELEASED = 'unreleased';
/** Names of 0.1.0 that 0.2.0 contradicts, or has removed together with what they named. */
export const OVERRULED = '0.1.0, overruled by 0.2.0';

/** The names of each section, each as `<group>: <name>`. */
export type Sections = Map<string, string[]>;

export function readSections(): Sections {
  const sections: Sections = new Map();
  let names: string[] = [];
  let group = '';
  for (const line of readFileSync(FILE, 'utf8').split(/\r?\n/)) {
    if (line.startsWith('[')) sections.set(line.slice(1, -1), (names = []));
    else if (line.startsWith('  ')) names.push(`${group} ${line.slice(2)}`);
    else if (line.endsWith(':')) group = line;
  }
  return sections;
}

export function writeSections(sections: Sections): void {
  const texts = [...sections].map(([title, names]) => {
    const groups = Map.groupBy(names.toSorted(), (name) => name.slice(0, name.indexOf(': ') + 1));
    const lines = [...groups].flatMap(([group, members]) => [
      group,
      ...members.map((name) => ` ${name.slice(group.length)}`),
    ]);
    return [`[${title}]`, ...lines, ''].join('\n');
  });
  writeFileSync(FILE, [HEAD, ...texts].join('\n'));
}

/** Compares the list with the names that the sources have. */
export function compareNames(sections: Sections, current: readonly string[]): { removed: string[]; added: string[] } {
  const promised = [...sections].flatMap(([title, names]) => (title === OVERRULED ? [] : names));
  return { removed: subtract(promised, current), added: subtract(current, [...sections.values()].flat()) };
}

function subtract(names: readonly string[], others: readonly string[]): string[] {
  const known = new Set(others);
  return [...new Set(names)].filter((name) => !known.has(name));
}

export function toNamesSeal(names: readonly string[]): string {
  return sha256(names.toSorted().join('\n'));
}
