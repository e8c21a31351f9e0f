/** Which rounds a seed stands for, how one is played, and how a life that has failed becomes smaller. */
import { randomUUID } from 'node:crypto';
import { type CommandName, COMMANDS } from './commands.ts';
import { drawLives, drawLivesWithClients, drawRestoredLives, type Life, listRemovals } from './life.ts';
import { Hang } from './operator.ts';
import { Round, type RoundPlan, type Stage } from './round.ts';
import { isFailure, type Subject } from './subject.ts';

export interface Draw extends Omit<RoundPlan, 'namespace'> {
  command: CommandName;
}

export const LINES = { old: '2.4', new: '2.6' } as const;

const DRAWS: Partial<Record<CommandName, typeof drawLives>> = {
  cutover: drawLivesWithClients,
  'restore-instant': (wanted) => drawRestoredLives(wanted, { isReplayed: true }),
  'restore-elsewhere': (wanted) => drawRestoredLives(wanted, { isReplayed: false }),
};

/**
 * One seed is one round. Consecutive seeds go through the commands and change the line each time, so that four turns give
 * each command both lines and both variants.
 */
export async function drawRound(
  seed: number,
  { commands, count }: { commands: readonly CommandName[]; count: number },
): Promise<Draw> {
  const [turn, index] = [Math.floor(seed / commands.length), seed % commands.length];
  const home = (turn + index) % 2 === 0 ? 'old' : 'new';
  const command = commands[index] as CommandName;
  const lives = await (DRAWS[command] ?? drawLives)({ seed, count, line: LINES[home] });
  return { seed, command, home, isVariant: turn % 4 >= 2, lives };
}

/** Every life has an outcome afterwards. The tables of a round with a failure stay, for a person to look at. */
export async function playRound(stage: Stage, draw: Draw): Promise<Subject[]> {
  const round = new Round(stage, { ...draw, namespace: `lives${draw.seed}_${randomUUID().slice(0, 4)}` });
  await round.create();
  try {
    await COMMANDS[draw.command](round);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const tried = round.open.length > 0 ? round.open : round.subjects;
    const named = tried.filter(({ table }) => error.message.includes(table));
    for (const subject of named.length > 0 ? named : tried)
      subject.end(error instanceof Hang ? 'hang' : 'wrong', error.message);
    for (const subject of round.open) subject.end('untried', 'another table has ended the round');
  }
  for (const subject of round.open) subject.end('right');
  if (round.pasted.length > 0) console.log(formatPasted(round));
  if (!round.subjects.some(hasFailed)) await round.remove();
  return round.subjects;
}

function formatPasted({ seed, pasted }: Round): string {
  const count = (words: RegExp) => pasted.filter(({ answer }) => words.test(answer)).length;
  const ofClean = `${count(/done on /)} deleted, ${count(/: compact /)} after a compaction, ${count(/refused on /)} refused`;
  return `seed ${seed} has pasted ${pasted.length} commands; by clean --kept: ${ofClean}`;
}

export const hasFailed = ({ outcome }: Subject): boolean => outcome !== undefined && isFailure(outcome);

/**
 * fast-check would try one smaller life after another, at minutes each. Here all lives that lack one part share a round. The
 * next round begins with the life that lacks every part that made no difference.
 */
export async function shrink(stage: Stage, draw: Draw, failed: Subject): Promise<Subject> {
  const failsAlike = ({ outcome }: Subject) => outcome?.verdict === failed.outcome?.verdict;
  let smallest = failed;
  for (;;) {
    const { life } = smallest;
    const removals = listRemovals(life);
    if (removals.length === 0) return smallest;
    const singles = await playRound(stage, { ...draw, lives: removals.map((remove) => remove(life)) });
    const harmless = removals.filter((_, index) => singles.slice(index, index + 1).some(failsAlike));
    if (harmless.length <= 1) return singles.find(failsAlike) ?? smallest;
    // Two parts can stand in for each other, so the removals are tried on top of each other, and the longest run wins.
    const stacked: Life[] = [];
    for (const remove of harmless) stacked.push(remove(stacked.at(-1) ?? life));
    const results = await playRound(stage, { ...draw, lives: stacked });
    const best = results.findLast(failsAlike);
    if (best === undefined || best === results.at(-1)) return best ?? smallest;
    smallest = best;
  }
}
