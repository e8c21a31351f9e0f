/** `npm run lives`: plays rounds of random table lives on real clusters. test/README.md explains it. */
import { randomInt } from 'node:crypto';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { z } from 'zod';
import * as today from '../../sandbox/index.ts';
import { durationSchema } from '../../workflows/contract/requests/duration.ts';
import { checkOutRelease, type Release, RELEASES } from '../support/releases.ts';
import { COMMAND_NAMES, ON_REQUEST } from './commands.ts';
import { mentions } from './life.ts';
import { drawRound, hasFailed, playRound, shrink } from './play.ts';
import { formatFailures, formatRound, formatStory, formatSummary, type Played } from './report.ts';
import type { Stage } from './round.ts';
import { crash, openStage, SANDBOX_OF_LIVES } from './stage.ts';

const USAGE = `npm run lives -- [--seed N] [--for 15m | --rounds N] [--lives N] [--parallel N] [--command NAME]… [--without TEXT]… [--release 0.6.0] [--sums] [--files] [--no-shrink]`;

const count = z.coerce.number().int().min(1);
const optionsSchema = z.object({
  seed: z.coerce
    .number()
    .int()
    .min(0)
    .default(() => randomInt(1_000_000_000)),
  for: durationSchema({ least: '1s', most: '7d' }).optional(),
  rounds: count.optional(),
  lives: count.max(100).default(16),
  parallel: count.default(2),
  command: z.array(z.enum([...COMMAND_NAMES, ...ON_REQUEST])).default(COMMAND_NAMES),
  without: z.array(z.string().min(1)).default([]),
  release: z.enum(Object.keys(RELEASES) as Release[]).optional(),
  sums: z.boolean().default(false),
  files: z.boolean().default(false),
  'no-shrink': z.boolean().default(false),
});
type Options = z.output<typeof optionsSchema>;

function parseOptions(): Options {
  const text = { type: 'string' } as const;
  const options = {
    seed: text,
    for: text,
    rounds: text,
    lives: text,
    parallel: text,
    release: text,
    command: { ...text, multiple: true },
    without: { ...text, multiple: true },
    sums: { type: 'boolean' },
    files: { type: 'boolean' },
    'no-shrink': { type: 'boolean' },
  } as const;
  const parsed = optionsSchema.safeParse(parseArgs({ options }).values);
  if (parsed.success) return parsed.data;
  console.error(`${z.prettifyError(parsed.error)}\n${USAGE}`);
  return process.exit(2);
}

/** A round that has begun is played to its end, also beyond `--for` and after a first SIGTERM. */
async function playRounds(stage: Stage, options: Options): Promise<Played[]> {
  let endMs = Date.now() + (options.for ?? Infinity);
  process.once('SIGTERM', () => (endMs = 0));
  const lastSeed = options.seed + (options.rounds ?? (options.for === undefined ? 1 : Infinity)) - 1;
  const played: Played[] = [];
  let seed = options.seed;
  async function playOn(): Promise<void> {
    while (seed <= lastSeed && Date.now() < endMs) {
      const drawn = await drawRound(seed++, { commands: options.command, count: options.lives });
      const draw = {
        ...drawn,
        lives: drawn.lives.filter((life) => !options.without.some((text) => mentions(life, text))),
      };
      const startMs = Date.now();
      const round = { draw, subjects: await playRound(stage, draw) };
      played.push(round);
      console.log(`${formatRound(round)} (${Math.round((Date.now() - startMs) / 1000)} s)`);
      const failed = round.subjects.filter(hasFailed);
      for (const text of formatFailures(failed)) console.log(text);
      if (failed[0] && !options['no-shrink'])
        console.log(`Shrunk, ${formatStory(await shrink(stage, draw, failed[0]))}`);
    }
  }
  await Promise.all(Array.from({ length: options.command.includes('cutover') ? 1 : options.parallel }, playOn));
  return played;
}

async function openSandbox(
  stack: AsyncDisposableStack,
): Promise<{ sandbox: today.SandboxDescription } & Pick<Stage, 'crash'>> {
  const stateDir = process.env['SANDBOX_STATE_DIR'];
  if (stateDir === undefined) {
    const { description, clusters } = stack.use(await today.startSandbox(SANDBOX_OF_LIVES));
    return { sandbox: description, crash: (name) => crash(clusters[name]) };
  }
  const { state, description } = await today.readSandboxStatus({ stateDir });
  if (state !== 'running' || description === undefined) throw new Error(`The sandbox in ${stateDir} is ${state}.`);
  return { sandbox: description };
}

async function main(options: Options): Promise<number> {
  await using stack = new AsyncDisposableStack();
  const { sandbox, ...powers } = await openSandbox(stack);
  const released = options.release && checkOutRelease(options.release);
  const product = released ? ((await import(path.join(released, 'sandbox/index.ts'))) as typeof today) : today;
  const taskQueue = `lives-${options.seed}`;
  const environment = { ...sandbox.environment, TEMPORAL_HBASE_TASK_QUEUE: taskQueue };
  stack.use(await product.startWorkerProcess({ stateDir: sandbox.stateDir, environment, name: taskQueue }));
  const stage = stack.use(await openStage(sandbox, taskQueue, released && path.join(released, 'client/main.ts')));
  const played = await playRounds({ ...stage, ...powers, isSummed: options.sums, isByFiles: options.files }, options);
  console.log(formatSummary(played, options.command));
  return played.some(({ subjects }) => subjects.some(hasFailed)) ? 1 : 0;
}

process.exitCode = await main(parseOptions());
