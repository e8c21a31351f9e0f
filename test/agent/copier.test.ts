import { expect, test } from 'vitest';
import { LINES, runScript } from './run-script.ts';

test.each(LINES)('the copier finds each flipped bit in blocks of HBase %s, and keeps each good copy', async (line) => {
  await using run = await runScript(line, 'copier.rb');
  expect(run.told.slice(0, 2)).toEqual(['NONE', 'GZ'].map((codec) => ({ codec, sound: 'present', missed: [] })));
  expect(run.told.slice(2).map((told) => told.case)).toEqual([
    'backup of a new file: copied; hbase good, root/archive good',
    'backup of a compacted file: copied; hbase/archive good, root/archive good',
    'backup of a damaged file: damaged; hbase bad',
    'backup over a torn copy: replaced; hbase good, root/archive good',
    'backup of a damaged file with a good copy: damaged; hbase bad, root/archive good',
    'backup beside another file of its name: different; hbase good, root/archive other',
    'restore of a file that is there: present; hbase good',
    'restore of a file that is gone: copied; hbase/archive good, root/archive good',
    'restore of an exchanged file: damaged; root/archive other',
    'restore beside a damaged live file: shadowed; hbase bad, hbase/archive good, root/archive good',
    'repair: replaced; hbase good, hbase/archive good, root/archive good',
    'drill of a damaged root: damaged; hbase good, root/archive bad',
  ]);
});
