import { createRandom, type Random } from '../../model/random.ts';

export type Move = 'cutover' | 'rollback' | 'failover';

export const VICTIMS = [
  'worker',
  'agents',
  'job',
  'guard',
  'sshd',
  'Temporal',
  'source region server',
  'target region server',
  'source master',
  'target master',
] as const;

export type Victim = (typeof VICTIMS)[number];

export interface Kill {
  step: string;
  victim: Victim;
}

/** One move, with a kill in each of its five stages. */
export interface KilledMove {
  move: Move;
  kills: Kill[];
}

const AFTER_APPROVAL = [
  ['planWayBack', 'addPeer', 'setReplicationScope', 'renewProofs'],
  ['startFenceGuard', 'fenceTables'],
  ['proveDrained', 'waitForClocks', 'compareInsideFence'],
  ['setMark', 'openTarget'],
  ['switchClients', 'stopFenceGuard', 'settleNotes', 'handOverProofs'],
];

/** The steps of each move in five stages, in their order. */
export const STAGES: Record<Move, string[][]> = {
  cutover: AFTER_APPROVAL,
  rollback: AFTER_APPROVAL.with(0, ['openToSink', 'enablePeer', 'waitForCatchUp', 'renewProofs']),
  failover: [
    ['readProvenTimes', 'markFailover'],
    ['openTarget', 'switchClients'],
    ['closeProofWindow', 'stopOldPeers'],
    ['fenceOldSource'],
    ['exportUnshipped', 'settleNotes'],
  ],
};

/** The only job of a move is its guard, which runs from the gate to the mark. */
const GUARDED = new Set([...AFTER_APPROVAL.slice(0, 3).flat(), 'setMark']);
export const needsGuard = (victim: Victim) => victim === 'guard' || victim === 'job';

export function isPossible(move: Move, { step, victim }: Kill): boolean {
  const isBeforeGate = move === 'rollback' && STAGES.rollback[0]!.includes(step);
  return !needsGuard(victim) || (move !== 'failover' && GUARDED.has(step) && !isBeforeGate);
}

const MOVES: Move[] = [
  ...Array.from({ length: 4 }, () => ['cutover', 'rollback'] as const).flat(),
  'failover',
  'failover',
];

/**
 * Ten moves with 50 kills. Each victim that can exist meets each stage and each kind of move, and each step is met. Random swaps
 * are kept unless they cover less.
 */
export function drawSample(seed: number): KilledMove[] {
  const random = createRandom(seed);
  let sample = MOVES.map((move, row) => ({
    move,
    kills: STAGES[move].map((steps) => ({ step: random.pick(steps), victim: VICTIMS[row]! })),
  }));
  for (let flaws = countFlaws(sample); flaws > 0;) {
    const changed = change(sample, random);
    const left = countFlaws(changed);
    if (left <= flaws || random.chance(0.002)) [sample, flaws] = [changed, left];
  }
  return sample;
}

function change(sample: KilledMove[], random: Random): KilledMove[] {
  const changed = sample.map(({ move, kills }) => ({ move, kills: kills.map((kill) => ({ ...kill })) }));
  const stage = random.between(0, 4);
  const [one, other] = [random.pick(changed), random.pick(changed)];
  const [first, second] = [one.kills[stage]!, other.kills[stage]!];
  if (random.chance(0.1)) first.victim = random.pick(VICTIMS);
  else if (random.chance(0.5)) [first.victim, second.victim] = [second.victim, first.victim];
  else [first.step, second.step] = [random.pick(STAGES[one.move][stage]!), random.pick(STAGES[other.move][stage]!)];
  return changed;
}

const toPairs = (move: Move, stage: number, { step, victim }: Kill) => [
  `${victim} in stage ${stage}`,
  `${victim} in ${move}`,
  `${step} of ${move}`,
];

const WANTED = new Set(
  MOVES.flatMap((move) =>
    STAGES[move].flatMap((steps, stage) =>
      steps
        .flatMap((step) => VICTIMS.map((victim) => ({ step, victim })))
        .flatMap((kill) => (isPossible(move, kill) ? toPairs(move, stage, kill) : [])),
    ),
  ),
);

function countFlaws(sample: KilledMove[]): number {
  const met = new Set(sample.flatMap(({ move, kills }) => kills.flatMap((kill, stage) => toPairs(move, stage, kill))));
  const impossible = sample.flatMap(({ move, kills }) => kills.filter((kill) => !isPossible(move, kill)));
  // After the kill of a guard there is none left in that attempt.
  const twice = sample.filter(({ kills }) => kills.filter(({ victim }) => needsGuard(victim)).length > 1);
  return WANTED.difference(met).size + impossible.length + twice.length;
}
