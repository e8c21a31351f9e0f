import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatRequest, parseReply } from '../../../../activities/hbase/agent-protocol.ts';

const REQUEST = { id: 7, verb: 'createFile', operation: 'wf/1/2', beforeMs: 1234 };

describe('formatRequest', () => {
  test('a request is one line of printable ASCII, whatever its text', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 200 }), (content) => {
        const line = formatRequest({ ...REQUEST, args: { content } });
        const { args } = JSON.parse(line) as { args: { content: string } };
        return /^[\x20-\x7e]+\n$/.test(line) && args.content === content;
      }),
    );
  });
});

describe('parseReply', () => {
  test('parses the reply that follows the sentinel', () => {
    expect(parseReply('@ab {"id":7,"at":12,"ok":[1]}', '@ab')).toEqual({ id: 7, atMs: 12, ok: [1] });
  });

  test('ignores a line without the sentinel, even if it looks like a reply', () => {
    for (const line of ['SLF4J: Class path contains', '{"id":7,"at":12,"ok":true}', '@other {"id":7,"at":1}', '@ab']) {
      expect(parseReply(line, '@ab')).toBeUndefined();
    }
  });

  test('keeps the class names of an error, and drops or defaults its malformed parts', () => {
    const line = '@ab {"id":7,"at":12,"error":{"kind":"failed","class":"a.B","message":"m","chain":["c.D",5]}}';
    expect(parseReply(line, '@ab')?.error).toEqual({
      kind: 'failed',
      className: 'a.B',
      message: 'm',
      chain: ['c.D'],
      causes: [],
    });
  });

  test('throws on a malformed line after the sentinel', () => {
    expect(() => parseReply('@ab {"id":', '@ab')).toThrow(SyntaxError);
    expect(() => parseReply('@ab {"ok":1}', '@ab')).toThrow('without id');
  });
});
