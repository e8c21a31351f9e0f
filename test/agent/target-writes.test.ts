import { expect, test } from 'vitest';
import { runWithAgent } from './ask-about-wals.ts';

const listKeys = (files) => Object.values(files).flatMap((lines) => lines.map(({ key }) => key));

test.each(['1.4.14', '2.6.1'])(
  'with HBase %s, the agent tells and exports who has written to a target',
  async (line) => {
    const { found, counted, exports } = await runWithAgent(line, 'target-writes.rb');
    expect(found).toMatchObject([[{ table: 't', cells: 2 }], [{ table: 't', cells: 2 }]]);
    expect(exports.local).toEqual({
      'part-2-1700000000010-1700000000050.jsonl': [
        {
          table: 't',
          row: '6c6f63616c',
          key: 'local',
          writtenMs: 1_700_000_000_010,
          type: 'Put',
          family: 'a',
          qualifier: '71',
          time: '5',
          value: '76',
        },
        expect.objectContaining({ key: 'imported' }),
      ],
    });
    expect(listKeys(exports.arrived)).toEqual(['shipped', 'passed on']);
    expect(listKeys(exports.one)).toHaveLength(1);
    expect(exports.none).toEqual({});
    expect(counted.replicated).toEqual({ 0: 2 });
    // The script takes each ID from the time of its entry.
    expect(Object.values(counted.ids)).toEqual([
      { runs: [10, 30, 50, 70, 90, 110].map((id) => [id, id]), marks: [[110, 'close']], lastEdit: 90 },
    ]);
  },
);
