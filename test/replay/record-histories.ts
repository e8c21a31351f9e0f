import { afterAll, beforeAll, expect, test } from 'vitest';
import { historyToJSON } from '../model/temporal/sdk-internals.ts';
import { type ModelEnvironment, startModelEnvironment } from '../workflows/model-environment.ts';
import {
  addHistory,
  type HistoryJson,
  listFolder,
  toOutcome,
  toPromisedOutcome,
  toStoryName,
} from './history-files.ts';
import { STORIES } from './stories/all-stories.ts';

/** Not a layer of tests: `npm run record-histories` runs it, to play the stories that a folder has no history of. */

const folder = process.env['HISTORIES_FOLDER'];
if (folder === undefined) throw new Error('Start it with: npm run record-histories');
const prefixes = (process.env['HISTORIES_ONLY'] ?? '').split(',');
const STORY_MS = 900_000;

const unknown = prefixes.filter((prefix) => !STORIES.some(({ name }) => name.startsWith(prefix)));
if (unknown.length > 0) throw new Error(`No story of test/replay/stories begins with: ${unknown.join(', ')}`);
const recorded = new Set(listFolder(folder).map(toStoryName));
const chosen = STORIES.filter(({ name }) => !recorded.has(name) && prefixes.some((prefix) => name.startsWith(prefix)));
if (chosen.length === 0) throw new Error(`${folder} has these histories already, and none is ever replaced.`);

const needsShortHistories = (name: string): boolean =>
  /^replicateTables|-continued/.test(name) && !name.includes('-moved-');

const environments = new Map<boolean, ModelEnvironment>();
beforeAll(async () => {
  for (const hasShortHistories of new Set(chosen.map(({ name }) => needsShortHistories(name))))
    environments.set(hasShortHistories, await startModelEnvironment({ hasShortHistories }));
});
afterAll(() => Promise.all([...environments.values()].map((env) => env.stop())));

test.concurrent.each(chosen)('$name', { timeout: STORY_MS }, async ({ name, play }) => {
  const env = environments.get(needsShortHistories(name))!;
  await env.withWorld(async (site) => {
    const handle = await play({ ...site, env });
    const history = JSON.parse(historyToJSON(await handle.fetchHistory())) as HistoryJson;
    expect(toOutcome(history)).toBe(toPromisedOutcome(name));
    addHistory(folder, name, history);
  });
});
