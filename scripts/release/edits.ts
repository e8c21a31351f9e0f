/** The edits that a release makes in hand-written files. Each function is idempotent. */

export interface NewRelease {
  version: string;
  commit: string;
  /** The day of the commit, such as `2026-12-26`. */
  date: string;
}

export function toNextVersion(version: string): string {
  const [major, minor] = version.split('.');
  return `${major}.${Number(minor) + 1}.0`;
}

/** Adds the new release to the text of `test/support/releases.ts`. */
export function withRelease(source: string, { version, commit }: NewRelease): string {
  const entry = `  '${version}': '${commit}',\n`;
  if (source.includes(entry)) return source;
  const end = source.indexOf('} as const;');
  if (end === -1) throw new Error('The end of RELEASES was not found in test/support/releases.ts.');
  return source.slice(0, end) + entry + source.slice(end);
}

export function withDatedChangelog(text: string, { version, date, commit }: NewRelease, next: string): string {
  const heading = `## [${version}] - `;
  if (!text.includes(heading)) throw new Error(`CHANGELOG.md has no section "${heading}unreleased".`);
  const dated = text.replace(`${heading}unreleased`, `${heading}${date}\n\nCommit \`${commit}\`.`);
  return dated.includes(`## [${next}]`) ? dated : dated.replace(heading, `## [${next}] - unreleased\n\n${heading}`);
}

/** Takes the text of package.json, or of the lockfile, which has the version twice. */
export function withVersion(json: string, version: string): string {
  const manifest = JSON.parse(json) as { version: string; packages?: { '': { version: string } } };
  manifest.version = version;
  if (manifest.packages) manifest.packages[''].version = version;
  return `${JSON.stringify(manifest, null, 2)}\n`;
}
