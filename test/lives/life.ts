/** The story of one table as plain data: how it is drawn, how it becomes smaller, and how it reads in HBase's shell. */
import * as fc from 'fast-check';
import { type Act, describeAct, drawActs } from './clients/acts.ts';
import { DAMAGES, type EventKind, EVENTS, OF_REPLAYS, type Rest, RESTS } from './events.ts';
import { APPLICATIONS, type ApplicationSchema, type Setting, SETTINGS } from './schemas.ts';

export interface DrawnSetting {
  setting: Setting;
  /** It chooses the family and the value. */
  n: number;
}

export interface DrawnEvent {
  kind: EventKind;
  n: number;
}

/** `during` happens while the first command runs, and `after` between it and the command that uses its result. */
export const PHASES = ['before', 'during', 'after'] as const;
export type Phase = (typeof PHASES)[number];

export interface Life extends Record<Phase, DrawnEvent[]> {
  application: ApplicationSchema | undefined;
  settings: DrawnSetting[];
  /** The rows at which the table is split from the start. */
  splits: string[];
  rest: Rest | undefined;
  damage: { how: (typeof DAMAGES)[number]; index: number } | undefined;
  /** What its clients do. Only a round of `cutover` has them. */
  acts: Act[];
  /** A copy of the table was tried out on the target, and dropped. */
  hasTrial?: true | undefined;
  /** A byte of one of its files changes in the backup root. */
  hasFlippedByte?: true | undefined;
}

export type Line = '2.4' | '2.6';

const NUMBER = fc.integer({ min: 1, max: 90 });

const weighted = <T extends { weight?: number }>(choices: readonly T[]): fc.Arbitrary<T> =>
  fc.oneof(...choices.map((choice) => ({ weight: choice.weight ?? 1, arbitrary: fc.constant(choice) })));

const oneIn = <T>(count: number, arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.oneof({ weight: count - 1, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary });

function anyLife(line: Line): fc.Arbitrary<Omit<Life, 'acts'>> {
  const event = fc.record({ kind: weighted(EVENTS.filter(({ needs = line }) => needs === line)), n: NUMBER });
  return fc.record({
    application: oneIn(5, fc.constantFrom(...APPLICATIONS)),
    settings: fc.uniqueArray(fc.record({ setting: weighted(SETTINGS), n: NUMBER }), {
      maxLength: 5,
      selector: ({ setting }) => setting.name,
    }),
    splits: fc.constantFrom([], ['r045'], ['r045'], ['r030', 'r060']),
    before: fc.array(event, { maxLength: 6 }),
    rest: oneIn(10, fc.constantFrom<Rest>(...Object.values(RESTS))),
    during: fc.array(event, { maxLength: 4 }),
    after: fc.array(event, { maxLength: 5 }),
    // Half of the damage goes to the oldest cell, which a compare is most likely to leave out.
    damage: fc.option(fc.record({ how: fc.constantFrom(...DAMAGES), index: fc.oneof(fc.constant(0), NUMBER) }), {
      nil: undefined,
      freq: 4,
    }),
  });
}

interface Wanted {
  seed: number;
  count: number;
  line: Line;
}

export async function drawLives({ seed, count, line }: Wanted): Promise<Life[]> {
  const lives = await fc.sample(anyLife(line), { seed, numRuns: count, plugins: [fc.unbiased()] });
  return lives.map((life) => ({ ...life, acts: [] }));
}

const MISHAP_ONE_IN = 4;

/** Some get an event that a replay can get wrong, or without a replay a flipped byte. */
export async function drawRestoredLives(wanted: Wanted, { isReplayed }: { isReplayed: boolean }): Promise<Life[]> {
  return (await drawLives(wanted)).map((life, index) => {
    const turn = (wanted.seed + index) % MISHAP_ONE_IN;
    if (!isReplayed) return turn === 0 ? { ...life, hasFlippedByte: true } : life;
    const kind = OF_REPLAYS[turn];
    return kind ? { ...life, during: [...life.during, { kind, n: 1 + index }] } : life;
  });
}

const TRIAL_ONE_IN = 5;

/**
 * A ledger knows only what clients write, so these tables have events only before the plan. One with a trial is plain and has
 * none, since it must keep the regions that were tried.
 */
export async function drawLivesWithClients(wanted: Wanted): Promise<Life[]> {
  const acts = await drawActs(wanted);
  return (await drawLives(wanted)).map((life, index) => ({
    ...life,
    before: life.before.slice(0, 3),
    rest: life.rest === RESTS.skipWal ? life.rest : undefined,
    during: [],
    after: [],
    damage: undefined,
    acts: acts[index] ?? [],
    ...((wanted.seed + index) % TRIAL_ONE_IN === 0 && {
      hasTrial: true,
      application: undefined,
      settings: [],
      before: [],
      rest: undefined,
    }),
  }));
}

const PLAIN_FAMILIES = { a: '', b: '' };

/** The lines that create the table and give it its first rows. */
export function toCreation({ application, settings, splits }: Life): string[] {
  const valuesOf = (drawn: DrawnSetting[]) => drawn.map(({ setting: { values }, n }) => values[n % values.length]);
  const toGroup = (parts: (string | undefined)[]) => `{ ${parts.filter(Boolean).join(', ')} }`;
  const families = Object.entries(application?.families ?? PLAIN_FAMILIES).map(([name, published], index, all) => {
    const own = settings.filter(
      ({ setting, n }) => setting.on === 'family' && Math.floor(n / 10) % all.length === index,
    );
    return toGroup([`NAME => '${name}'`, published, ...valuesOf(own)]);
  });
  const ofTable = valuesOf(settings.filter(({ setting }) => setting.on === 'table')).map((value) => toGroup([value]));
  const regions = splits.length > 0 ? [`{ SPLITS => [${splits.map((row) => `'${row}'`).join(', ')}] }`] : [];
  return [`create ${['$T', ...families, ...ofTable, ...regions].join(', ')}`, "put_rows $T, 1..90, 'v'"];
}

/** Whether a line that creates the table, or one of its events or acts, has this text. */
export function mentions(life: Life, text: string): boolean {
  const ofEvents = PHASES.flatMap((phase) => life[phase].flatMap(({ kind, n }) => kind.toLines(n)));
  return [...toCreation(life), ...ofEvents, ...life.acts.map(describeAct)].some((line) => line.includes(text));
}

/** The parts that a life can do without, each as a function that takes it out. */
export function listRemovals(life: Life): ((from: Life) => Life)[] {
  const ofLists = (['settings', ...PHASES, 'acts'] as const).flatMap((key) =>
    life[key].map((part) => (from: Life) => ({ ...from, [key]: from[key].filter((other) => other !== part) })),
  );
  const ofOptions = (['application', 'rest', 'damage', 'hasTrial', 'hasFlippedByte'] as const)
    .filter((key) => life[key] !== undefined)
    .map((key) => (from: Life) => ({ ...from, [key]: undefined }));
  return [...ofLists, ...ofOptions];
}
