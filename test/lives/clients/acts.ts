/** What the clients of a table do while it is migrated, as plain data, and how that is drawn. */
import * as fc from 'fast-check';

/**
 * `plan` is before the plan, `copy` from the start of the run on, and `compare` when the copies exist. `approval` follows the first
 * approval, `attempt` is in the seconds before the first fence, `pause` in its pause, and `marked` between the mark and `switched`.
 */
export const MOMENTS = [
  'plan',
  'copy',
  'compare',
  'gate',
  'approval',
  'attempt',
  'pause',
  'marked',
  'switched',
  'done',
] as const;
export type Moment = (typeof MOMENTS)[number];

export const isBefore = (moment: Moment, other: Moment): boolean => MOMENTS.indexOf(moment) < MOMENTS.indexOf(other);

export const DURABILITIES = ['USE_DEFAULT', 'SKIP_WAL', 'ASYNC_WAL', 'SYNC_WAL', 'FSYNC_WAL'] as const;
export type Durability = (typeof DURABILITIES)[number];

/** A client of the target is early until the mark. One of the source is forgotten from then on. */
export type Side = 'source' | 'target';

interface ActKind {
  weight: number;
  /** @default both */
  side?: Side;
  /** The first moment at which it is no longer drawn. @default none */
  before?: Moment;
}

export const ACT_KINDS = {
  put: { weight: 6 },
  delete: { weight: 3 },
  increment: { weight: 3 },
  /** Every other put of one call skips the WAL. */
  'mixed batch': { weight: 3 },
  'bulk load': { weight: 4 },
  /** Writes once a second, until it is fenced, or its owner stops it for a blocker. */
  job: { weight: 4, side: 'source', before: 'pause' },
  /** Replication overwrites what the target has counted, so both sides end equal. */
  'increments on both sides': { weight: 4, side: 'target', before: 'pause' },
  /** The table has the durability for the time of some puts. */
  'durability of the table': { weight: 1, side: 'source', before: 'approval' },
  /** These take sequence IDs, and write nothing. */
  upkeep: { weight: 4, side: 'source', before: 'approval' },
  /** Reads at its moment, and again when the run has ended. */
  reader: { weight: 3, side: 'source' },
} as const satisfies Record<string, ActKind>;
export type ActName = keyof typeof ACT_KINDS;

export interface Act {
  name: ActName;
  moment: Moment;
  side: Side;
  durability: Durability;
  /** From 1 to 90. It chooses the family, the variant, and how long after its moment the act begins. */
  n: number;
  /** The act has the rows whose numbers end in this digit to itself, so each lost cell is the loss of one act. */
  digit: number;
}

/** What replication does not carry, or carries the wrong way. */
const DANGERS = ['unlogged', 'unlogged and flushed', 'load', 'early'] as const;
type Danger = (typeof DANGERS)[number];

/** A flush resets the server's count of writes without WAL (HB102). On a fenced table it never ends (HB37). */
export const isFlushed = ({ name, side, moment, n }: Act): boolean =>
  ['put', 'delete', 'increment', 'mixed batch'].includes(name) &&
  side === 'source' &&
  isBefore(moment, 'approval') &&
  n % 2 === 0;

export function toDanger(act: Act): Danger | undefined {
  const { name, side, durability } = act;
  if (side === 'target') return 'early';
  if (name === 'bulk load') return 'load';
  if (name === 'upkeep' || name === 'reader') return undefined;
  if (name !== 'mixed batch' && durability !== 'SKIP_WAL') return undefined;
  return isFlushed(act) ? 'unlogged and flushed' : 'unlogged';
}

export function describeAct(act: Act): string {
  const { name, moment, side, durability } = act;
  const hasDurability = !['bulk load', 'upkeep', 'reader'].includes(name);
  return `${name}${hasDurability ? ` (${durability})` : ''} on the ${side} at ${moment}`;
}

function isPossible(act: Act): boolean {
  const { side = act.side, before }: ActKind = ACT_KINDS[act.name];
  if (side !== act.side || (before !== undefined && !isBefore(act.moment, before))) return false;
  if (side === 'source' || !isBefore(act.moment, 'marked')) return true;
  // The target's table does not exist at the plan. And no tool can see a write without WAL that replication has overwritten.
  return act.moment !== 'plan' && toDanger({ ...act, side: 'source' }) === undefined;
}

const weighted = <T>(choices: [choice: T, weight: number][]): fc.Arbitrary<T> =>
  fc.oneof(...choices.map(([choice, weight]) => ({ weight, arbitrary: fc.constant(choice) })));

const ANY_ACT: fc.Arbitrary<Act> = fc.record({
  name: weighted(Object.entries(ACT_KINDS).map(([name, { weight }]) => [name as ActName, weight])),
  // The moments from the gate to the mark are those in which a run is easiest to fool.
  moment: weighted(MOMENTS.map((one) => [one, isBefore(one, 'gate') || !isBefore(one, 'marked') ? 1 : 2])),
  side: weighted<Side>([
    ['source', 3],
    ['target', 2],
  ]),
  durability: weighted(DURABILITIES.map((one) => [one, one === 'SKIP_WAL' ? 3 : 1])),
  n: fc.integer({ min: 1, max: 90 }),
  digit: fc.integer({ min: 0, max: 9 }),
});

/**
 * One table that is caught makes the run look at the others again, which hides what it would have missed. So a round has each
 * danger only at a third of the moments before the mark.
 */
export async function drawActs({ seed, count }: { seed: number; count: number }): Promise<Act[][]> {
  const sample = <T>(arbitrary: fc.Arbitrary<T>, numRuns: number) =>
    fc.sample(arbitrary, { seed, numRuns, plugins: [fc.unbiased()] }) as Promise<T[]>;
  const chances = DANGERS.flatMap((danger) => MOMENTS.map((moment) => `${danger} at ${moment}`));
  const dice = await sample(fc.nat({ max: 2 }), chances.length);
  const drawn = new Set(chances.filter((_, index) => dice[index] === 0));
  const isInRound = (act: Act) => {
    const danger = toDanger(act);
    return danger === undefined || !isBefore(act.moment, 'marked') || drawn.has(`${danger} at ${act.moment}`);
  };
  const anyAct = ANY_ACT.filter((act) => isPossible(act) && isInRound(act));
  return sample(fc.uniqueArray(anyAct, { minLength: 2, maxLength: 6, selector: ({ digit }) => digit }), count);
}
