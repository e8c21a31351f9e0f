import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { digestOf } from '../../../../../activities/digest.ts';
import { foldState, type NamedEvent } from '../../../../../activities/backup/catalogue/fold-state.ts';
import type { BackupEvent, DrillResult } from '../../../../../workflows/contract/backup/record.ts';
import { createTestCatalogue, recordOf, toId, writeBackup } from './catalogue-fixture.ts';

const ID = toId(1);
const at = (second: number): string => new Date(second * 1_000).toISOString();

const drillOf = (result: DrillResult['result'], second: number): DrillResult => ({
  result,
  cluster: 'new',
  startedAt: at(second),
  finishedAt: at(second),
  restoreMs: 1,
  bytes: 1,
  differences: [],
});

function eventOf(kind: BackupEvent['kind'], second: number, text = 'x'): BackupEvent {
  const base = { at: at(second), by: 'me' };
  switch (kind) {
    case 'proof':
      return { ...base, kind, drill: drillOf(text === 'x' ? 'equal' : 'different', second) };
    case 'keep':
    case 'expire':
      return { ...base, kind, reason: text };
    case 'audit':
      return { ...base, kind, damaged: text === 'x' ? [] : [text], about: text === 'z' ? 'content' : undefined };
    case 'restore':
      return { ...base, kind, cluster: 'new', tables: [] };
    case 'copied':
      return { ...base, kind, root: text, uri: `hdfs://nn/${text}` };
    case 'release':
    case 'expired':
      return { ...base, kind };
    default:
      return kind satisfies never;
  }
}

const named = (events: BackupEvent[]): NamedEvent[] =>
  events.map((event, index) => ({ name: String(index).padStart(3, '0'), event }));
const fold = (...events: BackupEvent[]) => foldState(recordOf(ID), named(events));

const anyEvent = fc
  .tuple(
    fc.constantFrom('proof', 'keep', 'release', 'audit', 'restore', 'copied', 'expire', 'expired' as const),
    fc.integer({ min: 0, max: 5 }),
    fc.constantFrom('x', 'y', 'z'),
  )
  .map(([kind, second, text]) => eventOf(kind, second, text));

describe('foldState', () => {
  test('gives the same state in whichever order the events arrive', async () => {
    const events = fc.array(anyEvent, { maxLength: 12 }).map(named);
    const shuffled = events.chain((list) =>
      fc.tuple(fc.constant(list), fc.shuffledSubarray(list, { minLength: list.length })),
    );
    await fc.assert(
      fc.property(shuffled, ([list, arrived]) => {
        expect(foldState(recordOf(ID), arrived)).toEqual(foldState(recordOf(ID), list));
      }),
    );
  });

  test('derives the state from the newest event of each kind', async () => {
    const inOrder = fc.array(anyEvent, { maxLength: 12 }).map((events) => {
      return events.map((event, index) => ({ ...event, at: at(index) }));
    });
    await fc.assert(
      fc.property(inOrder, (events) => {
        const state = fold(...events);
        const kept = events.findLast(({ kind }) => kind === 'keep' || kind === 'release');
        expect(state.keptFor).toBe(kept?.kind === 'keep' ? kept.reason : undefined);
        const looks = events.flatMap((event) => {
          if (event.kind === 'proof') return [event.drill.result === 'equal' ? event.drill.finishedAt : undefined];
          return event.kind === 'audit' && event.about === 'content' ? ['content' as const] : [];
        });
        const last = looks.at(-1);
        expect(state.provenAt).toBe(last === 'content' ? undefined : last);
        const equal = events.findLastIndex((event) => event.kind === 'proof' && event.drill.result === 'equal');
        const audits = events.slice(equal + 1).filter((event) => event.kind === 'audit');
        expect(state.damaged.includes('z')).toBe(audits.some(({ about }) => about === 'content'));
        expect(state.damaged.includes('y')).toBe(audits.findLast(({ about }) => !about)?.damaged[0] === 'y');
        expect(state.expiringSince).toBe(events.find(({ kind }) => kind === 'expire')?.at);
        expect(state.expiredAt).toBe(events.find(({ kind }) => kind === 'expired')?.at);
      }),
    );
  });

  test('a later drill that finds a difference revokes the proof, and only a drill with none restores it', () => {
    const disproved = [eventOf('proof', 1), eventOf('proof', 2, 'different')];
    expect(fold(...disproved).lastDrill?.result).toBe('different');
    expect(Object.keys(fold(...disproved))).not.toContain('provenAt');
    expect(fold(...disproved, eventOf('proof', 3)).provenAt).toBe(at(3));
  });

  test('damaged content that an audit found is cleared by a passed drill, but not by an audit of names', () => {
    const found = [eventOf('proof', 1), eventOf('audit', 2, 'z')];
    expect(fold(...found)).toMatchObject({ damaged: ['z'] });
    expect(fold(...found).provenAt).toBeUndefined();
    expect(fold(...found, eventOf('audit', 3)).damaged).toEqual(['z']);
    expect(fold(...found, eventOf('audit', 3, 'y')).damaged).toEqual(['y', 'z']);
    expect(fold(...found, eventOf('proof', 3))).toMatchObject({ damaged: [], provenAt: at(3) });
  });

  test('an audit that read everything replaces all earlier findings', () => {
    const everything = (damaged: string[]): BackupEvent => {
      return { kind: 'audit', at: at(3), by: 'me', about: 'everything', damaged };
    };
    const found = [eventOf('proof', 0), eventOf('audit', 1, 'y'), eventOf('audit', 2, 'z')];
    expect(fold(...found, everything([])).damaged).toEqual([]);
    expect(fold(...found, everything(['archive/f']), eventOf('audit', 4)).damaged).toEqual(['archive/f']);
    expect(fold(eventOf('proof', 0), everything([])).provenAt).toBe(at(0));
    expect(fold(eventOf('proof', 0), everything(['archive/f'])).provenAt).toBeUndefined();
  });

  test('a newer audit that finds nothing clears the damage', () => {
    expect(fold(eventOf('audit', 1, 'archive/f'), eventOf('audit', 2)).damaged).toEqual([]);
    expect(fold(eventOf('audit', 1), eventOf('audit', 2, 'archive/f')).damaged).toEqual(['archive/f']);
  });

  test('after a keep is released, the state has no keptFor key at all', () => {
    expect(Object.keys(fold(eventOf('keep', 1), eventOf('release', 2)))).not.toContain('keptFor');
  });

  test('a backup with a failed table is partial', () => {
    const record = recordOf(ID, { failed: [{ table: 't', code: 'job.failed', message: 'm' }] });
    expect(foldState(record, []).partial).toBe(true);
  });

  test('every kind of event is read back from the root unchanged', async () => {
    await fc.assert(
      fc.property(fc.array(anyEvent, { maxLength: 6 }), async (events) => {
        const { catalogue } = createTestCatalogue();
        await writeBackup(catalogue, ID);
        const appended: BackupEvent[] = [];
        for (const event of events) appended.push(await catalogue.appendEvent(ID, event));
        const read = (await catalogue.readEvents(ID)).events.map(({ event }) => event);
        expect(new Set(read.map(digestOf))).toEqual(new Set(appended.map(digestOf)));
      }),
      { numRuns: 50 },
    );
  });
});
