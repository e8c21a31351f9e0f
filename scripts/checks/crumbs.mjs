// A short file that one other uses is a part of that one, unless it is a thing of its own: a step, a check, a copier, a command, a
// workflow type, or what a test uses by itself.
import { listFiles, readText } from './files.mjs';

const SHORT_LINES = 30;
const OWN = /^activities\/(?:steps|copiers)\/|\/preflight\/judge-|^client\/commands\//;
/** What lists them, and the program that looks at Node's version before it reads the rest. */
const LISTS = new Set(['workflows/index.ts', 'client/bin.ts']);

/** @returns {string[]} */
export function findCrumbs(graph) {
  const tests = listFiles(['test'], /\.ts$/).map(readText).join('\n');
  return [...graph.keys()]
    .filter((file) => !OWN.test(file) && readText(file).split('\n').length - 1 <= SHORT_LINES)
    .map((file) => ({
      file,
      users: [...graph].filter(([, imported]) => imported.includes(file)).map(([user]) => user),
    }))
    .filter(({ file, users }) => users.length === 1 && !LISTS.has(users[0]) && !tests.includes(`/${file}'`))
    .map(({ file, users }) => `${file} is a part of ${users[0]}`);
}
