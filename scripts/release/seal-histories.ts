/**
 * The part of `scripts/release.ts` that records a workflow history for each scenario in test/replay/stories, and writes
 * the checksums of the histories. Existing ones may come from earlier commits of the same version, so the release's own
 * code has to replay them all first.
 */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { addChecksums, HISTORIES, listFolder, toStoryName } from '../../test/replay/history-files.ts';
import { checkOutRelease, type Release } from '../../test/support/releases.ts';
import { recordStories, runVitest, withReleaseCopy } from './release-copy.ts';

const RELATIVE = 'test/replay/histories';
const version = process.argv[2] as Release;
const folder = path.join(HISTORIES, version);

/**
 * Whether this version has a history of every scenario. The scenarios' names are taken from the history files in the
 * released commit, of whatever version.
 */
function hasEveryStory(): boolean {
  const released = path.join(checkOutRelease(version), RELATIVE);
  const stories = readdirSync(released).flatMap((one) => listFolder(path.join(released, one)).map(toStoryName));
  const recorded = new Set(listFolder(folder).map(toStoryName));
  return stories.every((story) => recorded.has(story));
}

if (!hasEveryStory() && withReleaseCopy(version, [], (copy) => recordStories(copy, { version, prefixes: '' })) !== 0) {
  console.error('release: some stories have failed. The others are recorded, so the next run plays only those.');
  process.exit(1);
}
const replay = (copy: string): number =>
  runVitest(copy, ['--project', 'replay', 'replay.test', '-t', `${version}/.* replays with the same commands`]);
if (withReleaseCopy(version, [`${RELATIVE}/${version}`], replay) !== 0) {
  console.error(`release: the code of ${version} does not replay these histories. Delete them, and run it again.`);
  process.exit(1);
}
addChecksums(folder);
