/**
 * Adds the new public names of the sources to `public-names.txt`, and never removes one. With a version of `RELEASES`, it
 * files the names of that commit under the release instead.
 */
import { fileURLToPath } from 'node:url';
import { checkOutRelease, type Release, RELEASES } from '../support/releases.ts';
import { listPublicNames } from './names/list-public-names.ts';
import { compareNames, readSections, UNRELEASED, writeSections } from './names/names-file.ts';

const [version] = process.argv.slice(2);
const sections = readSections();
const unreleased = sections.get(UNRELEASED) ?? [];
sections.delete(UNRELEASED);

if (version === undefined) {
  sections.set(UNRELEASED, unreleased);
  const current = await listPublicNames(fileURLToPath(new URL('../..', import.meta.url)));
  const { added, removed } = compareNames(sections, current);
  sections.set(UNRELEASED, [...unreleased, ...added]);
  for (const name of removed) console.error(`listed, but missing from the sources: ${name}`);
  if (removed.length > 0) process.exitCode = 1;
} else {
  if (!Object.hasOwn(RELEASES, version)) throw new Error(`Add ${version} to test/support/releases.ts first.`);
  if (sections.has(version)) throw new Error(`The names of ${version} are already listed, and never change.`);
  const { added } = compareNames(sections, await listPublicNames(checkOutRelease(version as Release)));
  sections.set(version, added);
  sections.set(UNRELEASED, [...new Set(unreleased).difference(new Set(added))]);
}
writeSections(sections);
for (const [title, names] of sections) console.log(`${title}: ${names.length} names`);
