import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { CompareStatus } from '../../../../workflows/contract/comparing/compare-tables.ts';
import type { OperationStatus } from '../../../../workflows/contract/operation-status.ts';
import { toCompareDetails } from '../../../../workflows/flow/compare-details.ts';
import { toCurrentDetails } from '../../../../workflows/flow/migration/status/current-details.ts';
import { toOperationDetails } from '../../../../workflows/flow/operation-details.ts';
import { ACTIVE_CHARACTER, FORGERY, hostileText } from '../../../support/hostile-text.ts';
import { readMarkdown } from '../../../support/read-markdown.ts';
import { status, tableStatus } from './status-fixture.ts';

const AT = '2026-11-20T10:00:00.000Z';

/** A status of any run, with the text wherever a person or a cluster chooses the words. */
function toStatus(text: string) {
  const failure = { code: 'job.failed', message: text } as const;
  return {
    ...status({
      source: text,
      target: text,
      failure,
      tables: [tableStatus(text, { failure, leftOutBy: text })],
      blockers: [{ code: 'held', table: text, message: text, fix: text, since: AT }],
      cutovers: [{ epoch: 1, approvedBy: text, steps: [], failure }],
      residues: [{ cluster: text, what: text, command: text }],
      notices: [{ at: AT, message: text }],
    }),
    operation: 'backup',
    cluster: text,
    root: text,
    set: text,
    backupId: text,
    unread: [{ why: text }],
  };
}

async function readStructure(markdown: string): Promise<string[]> {
  const { kinds } = await readMarkdown(markdown);
  return kinds.filter((kind) => kind !== 'text' && kind !== 'inlineCode');
}

test.each([
  ['a migration', (text: string) => toCurrentDetails(toStatus(text))],
  ['an operation', (text: string) => toOperationDetails(toStatus(text) as unknown as OperationStatus)],
  ['a compare', (text: string) => toCompareDetails(toStatus(text) as unknown as CompareStatus)],
])('untrusted text adds no markup to the details of %s', async (_, toDetails) => {
  const ordinary = await readStructure(toDetails('ordinary'));
  await fc.assert(
    fc.property(hostileText, async (text) => {
      const details = toDetails(`${text}.`);
      const structure = await readStructure(details);
      expect(new Set([...ordinary, ...structure])).toEqual(new Set(ordinary));
      // Long texts push the last parts out of the 2 KB.
      expect(structure.length).toBeLessThanOrEqual(ordinary.length);
      expect(details.replaceAll('\n', '')).not.toMatch(ACTIVE_CHARACTER);
    }),
    { numRuns: 30, examples: [[FORGERY]] },
  );
});
