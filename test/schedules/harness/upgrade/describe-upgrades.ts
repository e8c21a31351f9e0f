import { describe, expect, test } from 'vitest';
import { CONTINUED_RELEASES, type Release } from '../../../support/releases.ts';
import { getBuilds, type UpgradeStories } from './upgrade.ts';

/** `SEED=17` tells only that story of each kind in a file, on each release. */
const ONLY = process.env['SEED'];

export function listSeeds(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at + 1);
}

/**
 * Tells all seeds on each release, and checks that they have met what they are made for. `firstSeeds` are shared out among the
 * releases instead, the newest first, so that a new release adds no story to `npm test`.
 */
export function describeUpgrades(stories: UpgradeStories, { firstSeeds }: { firstSeeds?: number } = {}): void {
  const releases = CONTINUED_RELEASES.toReversed();
  const chooseSeeds = (release: Release): number[] => {
    if (ONLY !== undefined) return [Number(ONLY)];
    if (firstSeeds === undefined) return listSeeds(stories.seeds);
    return listSeeds(firstSeeds).filter((seed) => releases[(seed - 1) % releases.length] === release);
  };
  describe.each(releases.filter((one) => chooseSeeds(one).length > 0))(`${stories.name} that %s began`, (release) => {
    test('break no invariant when the current code continues them', async () => {
      const builds = await getBuilds(release);
      const [failed, told] = [[] as string[], new Set<string>()];
      for (const seed of chooseSeeds(release)) {
        const result = await stories.tell(seed, builds);
        for (const tag of result.told) told.add(tag);
        if (result.broken.length > 0) failed.push([`SEED=${seed}`, ...result.broken.slice(0, 6)].join('\n  '));
      }
      expect(failed.join('\n\n')).toBe('');
      if ((ONLY ?? firstSeeds) === undefined) expect(stories.mustHappen.filter((tag) => !told.has(tag))).toEqual([]);
    });
  });
}
