import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { selectChecks } from '../../../scripts/checks/select-checks.ts';
import { listAddedFiles, readLanguage } from '../../../scripts/checks/shell-and-ruby.ts';

const RUBY = 'activities/hbase/agent/json.rb';

test.each([
  { changed: ['worker/index.ts'], titles: ['lint', 'types', 'format', 'rules'] },
  { changed: ['worker/deleted.ts'], titles: ['types', 'rules'] },
  { changed: ['test/model/clock.ts'], titles: ['lint', 'format', 'rules'] },
  { changed: ['test/types/durations.test.ts'], titles: ['lint', 'types', 'format', 'rules'] },
  { changed: ['tsconfig.json'], titles: ['types', 'format', 'rules'] },
  { changed: ['.oxlintrc.json'], titles: ['lint', 'format', 'rules'] },
  { changed: [RUBY], titles: ['format', 'rules'] },
  { changed: [RUBY, '.ci/run'], added: [RUBY, '.ci/run'], titles: ['format', 'shell lint', 'ruby lint', 'rules'] },
  { changed: ['README.md'], added: [RUBY], titles: ['format', 'rules'] },
])('a change of $changed needs $titles', ({ changed, added = [], titles }) => {
  expect(selectChecks(changed, added).map(({ title }) => title)).toEqual(titles);
});

test.each([
  ['activities/jobs/assets/launch.sh', 'shell'],
  ['sandbox/hbase/assets/bin/hbase', 'shell'],
  [RUBY, 'ruby'],
  ['LICENSE', undefined],
  ['deleted.rb', undefined],
])('the language of %s is %s', (file, language) => {
  expect(readLanguage(file)).toBe(language);
});

test('added files are the committed and the untracked new ones, and not those that were moved or edited', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'thb-added-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.org', '-c', 'commit.gpgSign=false'];
  const git = (...args: string[]) => execFileSync('git', [...identity, ...args], { cwd });
  const commit = (...files: string[]) => {
    for (const file of files) writeFileSync(join(cwd, file), `${file} ${files.length}\n`);
    git('add', '--all');
    git('commit', '--quiet', '--message', files.join());
  };
  git('init', '--quiet');
  commit('edited.sh', 'old.rb', 'kept.rb');
  git('mv', 'old.rb', 'moved.rb');
  commit('edited.sh', 'new café.sh');
  writeFileSync(join(cwd, 'untracked.rb'), '');
  expect(await listAddedFiles(cwd, 'HEAD~1')).toEqual(['new café.sh', 'untracked.rb']);
});
