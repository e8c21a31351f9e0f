/** The reasons for which the product may refuse or hold a table, and how a plain client knows that one is true. */
import type { Subject } from './subject.ts';

export interface Cause {
  name: string;
  /** What the product says, as `code: message`, and for a blocker also its fix. */
  says: RegExp;
  isTrue(subject: Subject): boolean;
  /** What the product advises. Without it, the table is left out. */
  advice?: Advice;
}

export interface Advice {
  /** The owner ends the state in which the table rests. */
  endsRest?: true;
  /** The owner gives the table the schema that it had when the run began. */
  changesBack?: true;
  /** Fields that the next request gets. */
  request?: object;
}

const hasEverSet = ({ states }: Subject, attribute: string, to = 'true'): boolean =>
  states.some(({ settings }) =>
    Object.entries(settings).some(([key, value]) => key.endsWith(attribute) && value === to),
  );

const wasUpset = (subject: Subject): boolean =>
  subject.hasHad('alters', 'disables', 'changes-families', 'replaces-files', 'loads-files');

const wasAltered = (subject: Subject): boolean => subject.hasHad('alters', 'changes-families', 'replaces-files');

/** An alter and a disable leave the traces of a restored snapshot. */
const seemsRestored = (subject: Subject): boolean =>
  subject.hasHad('replaces-files') || (subject.hasHad('alters') && subject.hasHad('disables'));

const AGAIN: Advice = {};

/** The first one that fits counts. */
const CAUSES: readonly Cause[] = [
  { name: 'MOB', says: /MOB family, which \w+ cannot hold/, isTrue: (subject) => hasEverSet(subject, ':IS_MOB') },
  {
    name: 'MOB with deleted cells',
    says: /cannot get MOB files of its own/,
    isTrue: (subject) =>
      hasEverSet(subject, ':IS_MOB') && ['TRUE', 'TTL'].some((to) => hasEverSet(subject, ':KEEP_DELETED_CELLS', to)),
  },
  {
    name: 'a warning that arose during the run',
    says: /The retry was refused: .*accepts no further warnings/s,
    isTrue: wasAltered,
  },
  {
    name: 'NEW_VERSION_BEHAVIOR',
    says: /^verification.*rows? differ/,
    isTrue: (subject) => hasEverSet(subject, ':NEW_VERSION_BEHAVIOR'),
    advice: AGAIN,
  },
  {
    name: 'enabled after the plan',
    says: /was disabled when the run was planned/,
    isTrue: ({ life, last }) => life.rest?.name === 'disabled' && last.isEnabled,
  },
  {
    name: 'disabled',
    says: /is disabled/,
    isTrue: (subject) => !subject.last.isEnabled || subject.hasHad('disables', 'replaces-files'),
    advice: { endsRest: true },
  },
  {
    name: 'READONLY',
    says: /^table\.read-only/,
    isTrue: ({ last }) => last.settings['READONLY'] === 'true',
    advice: { endsRest: true },
  },
  {
    name: 'SKIP_WAL',
    says: /^table\.skip-wal/,
    isTrue: ({ last }) => last.settings['DURABILITY'] === 'SKIP_WAL',
    advice: { endsRest: true },
  },
  { name: 'a bulk load', says: /^restore\.instant.*bulk/s, isTrue: (subject) => subject.hasHad('loads-files') },
  {
    name: 'other families',
    says: /^restore\.instant.*famil/s,
    isTrue: (subject) => subject.hasHad('changes-families'),
  },
  {
    name: 'a write without WAL',
    says: /^restore\.instant.*(?:no|without) WAL/s,
    isTrue: (subject) => subject.hasHad('skips-wal'),
  },
  { name: 'a flipped byte', says: /^backup\.damaged/, isTrue: (subject) => subject.hasHad('flips-byte') },
  { name: 'other files', says: /^restore\.instant/, isTrue: seemsRestored },
  {
    name: 'a broken chain of exports',
    says: /^export\.new-base/,
    isTrue: (subject) => subject.hasHad('changes-families') || seemsRestored(subject),
    advice: { request: { newBase: true } },
  },
  {
    name: 'a change during an export',
    says: /^backup\.failed.*changed while it was exported/,
    isTrue: (subject) => subject.hasHad('changes-families') || seemsRestored(subject),
    advice: AGAIN,
  },
  { name: 'a bulk load', says: /^bulk-load/, isTrue: (subject) => subject.hasHad('loads-files'), advice: AGAIN },
  { name: 'another copy', says: /^schema-changed.*retryTable/, isTrue: wasAltered, advice: AGAIN },
  { name: 'another schema', says: /^schema-changed/, isTrue: wasAltered, advice: { changesBack: true } },
  {
    name: 'a table that was gone for a moment',
    says: /^(?:request\.invalid|backup\.partial).*(?:does not exist|was dropped) on/,
    isTrue: (subject) => subject.hasHad('replaces-files'),
    advice: AGAIN,
  },
  {
    name: 'a truncated table',
    says: /^table-dropped.*retryTable/,
    isTrue: (subject) => subject.hasHad('replaces-files'),
    advice: AGAIN,
  },
  { name: 'a dropped table', says: /^table-dropped/, isTrue: (subject) => subject.hasHad('replaces-files') },
  {
    name: 'writes on the target',
    says: /^target-writes/,
    isTrue: (subject) => subject.hasHad('writes-on-target'),
    advice: AGAIN,
  },
  {
    name: 'rows that replication has not carried',
    says: /^verification/,
    isTrue: (subject) => subject.hasHad('skips-wal', 'writes-on-target'),
    advice: AGAIN,
  },
  { name: 'rows that differ', says: /^verification/, isTrue: wasUpset, advice: AGAIN },
  // The table was altered, disabled or dropped just when a step needed it.
  {
    name: 'a change during the run',
    says: /^(?:hbase\.|job\.failed|table-quarantined)/,
    isTrue: wasUpset,
    advice: AGAIN,
  },
];

export function findTrueCause(subject: Subject, said: string): Cause | undefined {
  return CAUSES.find((cause) => cause.says.test(said) && cause.isTrue(subject));
}
