/** What a person reads of rounds: a line for each, the story of each failure, and what was never drawn. */
import { ACT_KINDS, DURABILITIES, MOMENTS } from './clients/acts.ts';
import type { CommandName } from './commands.ts';
import { DAMAGES, EVENTS, RESTS } from './events.ts';
import { type Draw, LINES } from './play.ts';
import { toFence } from './rounds/cutover.ts';
import { APPLICATIONS, SETTINGS } from './schemas.ts';
import type { Subject } from './subject.ts';

export interface Played {
  draw: Draw;
  subjects: Subject[];
}

const TRAITS = [...SETTINGS, ...APPLICATIONS, ...EVENTS, ...Object.values(RESTS)].map(({ name }) => name);

const SIDES_AT_MOMENTS = MOMENTS.flatMap((moment) => [
  `source at ${moment}`,
  ...(moment === 'plan' ? [] : [`target at ${moment}`]),
]);
const TRAITS_OF: Partial<Record<CommandName, string[]>> = {
  compare: [...TRAITS, ...DAMAGES],
  cutover: [...Object.keys(ACT_KINDS), ...DURABILITIES, ...SIDES_AT_MOMENTS, 'trial'],
};

function formatCounts(words: string[]): string {
  const counts = [...Map.groupBy(words, (word) => word)].map(([word, { length }]) => ({ word, length }));
  return (
    counts
      .toSorted((a, b) => b.length - a.length)
      .map(({ word, length }) => `${length} ${word}`)
      .join(', ') || 'none'
  );
}

const formatVerdicts = (subjects: Subject[]): string =>
  formatCounts(subjects.map(({ outcome }) => outcome?.verdict ?? 'open'));

export function formatRound({ draw: { seed, command, home, isVariant }, subjects }: Played): string {
  const fence = command === 'cutover' ? ` by ${toFence(seed)}` : '';
  return `seed ${seed}, ${command}${fence}${isVariant ? ' (variant)' : ''} on ${LINES[home]}: ${formatVerdicts(subjects)}`;
}

export function formatStory({ outcome, story }: Subject): string {
  return [`${outcome?.verdict}: ${outcome?.why}`, ...story.map((line) => `  ${line}`)].join('\n');
}

/** A run that fails as a whole gives all its lives one reason, so one story stands for them. */
export function formatFailures(failed: Subject[]): string[] {
  return [...Map.groupBy(failed, ({ outcome }) => outcome?.why).values()].flatMap(([first, ...others]) => [
    ...(first ? [formatStory(first)] : []),
    ...(others.length > 0 ? [`  # ${others.length} more lives have ended in the same way`] : []),
  ]);
}

export function formatSummary(played: Played[], commands: readonly CommandName[]): string {
  const subjects = played.flatMap((round) => round.subjects);
  const ofLines = Object.entries(LINES).map(([home, line]) => {
    const own = played.filter(({ draw }) => draw.home === home).flatMap((round) => round.subjects);
    return `${own.length} lives on ${line}: ${formatVerdicts(own)}`;
  });
  const refusals = subjects.flatMap(({ outcome }) => (outcome?.verdict === 'refused' ? [outcome.why ?? ''] : []));
  return [
    ...ofLines,
    `Causes of refusals: ${formatCounts(refusals)}`,
    `Events that HBase has refused: ${formatCounts(subjects.flatMap(({ refusedEvents }) => refusedEvents))}`,
    'Never drawn:',
    ...commands.map((command) => `  ${command}: ${listUndrawn(played, command)}`),
  ].join('\n');
}

function listUndrawn(played: Played[], command: CommandName): string {
  const tried = played.filter(({ draw }) => draw.command === command).flatMap(({ subjects }) => subjects);
  if (tried.length === 0) return 'everything';
  const drawn = new Set(
    tried.filter(({ outcome }) => outcome?.verdict !== 'untried').flatMap(({ traits }) => [...traits]),
  );
  return (TRAITS_OF[command] ?? TRAITS).filter((trait) => !drawn.has(trait)).join(', ') || 'nothing';
}
