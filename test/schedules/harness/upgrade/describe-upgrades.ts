import { describe, expect, test } from 'vitest';
import { getBuilds, type UpgradeStories } from './upgrade.ts';

/** `SEED=17` tells only that story of each kind in a file. */
const ONLY = process.env['SEED'];

export function listSeeds(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at + 1);
}

/** Without `seeds` it runs all that the stories ask for, and checks that they have met what they are made for. */
export function describeUpgrades(stories: UpgradeStories, seeds?: number[]): void {
  const chosen = ONLY === undefined ? seeds : [Number(ONLY)];
  describe(`${stories.name} that the release began`, () => {
    test("keep every promise when today's code goes on", async () => {
      const builds = await getBuilds();
      const [failed, told] = [[] as string[], new Set<string>()];
      for (const seed of chosen ?? listSeeds(stories.seeds)) {
        const result = await stories.tell(seed, builds);
        for (const tag of result.told) told.add(tag);
        if (result.broken.length > 0) failed.push([`SEED=${seed}`, ...result.broken.slice(0, 6)].join('\n  '));
      }
      expect(failed.join('\n\n')).toBe('');
      if (chosen === undefined) expect(stories.mustHappen.filter((tag) => !told.has(tag))).toEqual([]);
    });
  });
}
