import { describe, expect, test } from 'vitest';
import { chooseForChange, readImporters } from '../../../../scripts/testing/reach.ts';
import { listTestFiles } from '../../../../scripts/testing/suites.ts';

const files = listTestFiles();
const importers = readImporters();

function choose(...changed: string[]) {
  const { quick, onSharedPair, slow } = chooseForChange(files, { changed, importers });
  return {
    projects: [...new Set(quick.map(({ project }) => project))],
    quick: quick.map(({ path }) => path),
    onSharedPair: onSharedPair.map(({ path }) => path),
    slow: slow.map(({ path }) => path),
  };
}

describe('the tests of a change', () => {
  test('a source runs the unit tests that import it, and no replay', () => {
    const { projects, quick } = choose('scripts/testing/status.ts');
    expect(projects).toEqual(['unit']);
    expect(quick).toEqual(['test/unit/scripts/testing/verdicts.test.ts']);
  });

  test('workflow code runs the replay and a few seeds', () => {
    const { quick } = choose('workflows/migration/migrate-tables.ts');
    expect(quick).toContain('test/replay/replay.test.ts');
    expect(quick.filter((path) => path.startsWith('test/schedules'))).toEqual([
      'test/schedules/properties-few.test.ts',
    ]);
  });

  test.each(['files.rb', 'mappers/Tally.java'])('%s of the agent runs the whole layer of the agent', (name) => {
    const ofAgent = files.filter(({ project }) => project === 'agent').map(({ path }) => path);
    expect(ofAgent).not.toEqual([]);
    expect(choose(`activities/hbase/agent/${name}`).quick).toEqual(expect.arrayContaining(ofAgent));
  });

  test('a page runs the tests of the docs', () => {
    expect(choose('docs/backup.md').quick).toContain('test/unit/docs/links.test.ts');
  });

  test('an edited test runs, unless it needs clusters', () => {
    const [gate, look] = ['test/workflows/migration/gate.test.ts', 'test/e2e/cli/look.test.ts'];
    expect(choose(gate, look)).toMatchObject({ quick: [gate], onSharedPair: [look], slow: [look] });
  });
});
