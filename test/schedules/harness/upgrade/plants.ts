import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { getSandbox } from '../../../model/temporal-simulator.ts';
import { type Build, TODAYS_WORKFLOWS } from '../builds.ts';
import { TODAYS_STEPS } from '../step-code.ts';

/**
 * Today's code with one more timer after each match of `after`: a change that stops every run which has passed that place.
 * All of `workflows/` is searched, so a plant survives a move of its function.
 *
 * @throws when nothing matches.
 */
export function plantTimer(after: RegExp): Promise<Build> {
  return buildChanged(after, (source) => {
    const planted = source.replaceAll(new RegExp(after, 'gm'), '$&\nawait plantedSleep(1);');
    return `import { sleep as plantedSleep } from '@temporalio/workflow';\n${planted}`;
  });
}

/** Today's code, whose runs are old after this time. A week of the model would take minutes. */
export function plantAge(mostAgeMs: number): Promise<Build> {
  const constant = /^const MAX_AGE_MS = .*$/m;
  return buildChanged(constant, (source) => source.replace(constant, `const MAX_AGE_MS = ${mostAgeMs};`));
}

async function buildChanged(place: RegExp, change: (source: string) => string): Promise<Build> {
  const workflows = path.dirname(TODAYS_WORKFLOWS);
  // Inside this clone, where the bundler finds the packages, and ignored by Git.
  const parent = path.join(workflows, '../.releases');
  mkdirSync(parent, { recursive: true });
  const copy = mkdtempSync(path.join(parent, 'planted-'));
  try {
    cpSync(workflows, copy, { recursive: true });
    const planted = globSync('**/*.ts', { cwd: copy }).filter((file) => plantIn(path.join(copy, file), place, change));
    if (planted.length === 0)
      throw new Error(`Nothing in workflows/ matches ${place}. Point the plant at the new place.`);
    return { sandbox: await getSandbox(path.join(copy, path.basename(TODAYS_WORKFLOWS))), steps: TODAYS_STEPS };
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

function plantIn(file: string, place: RegExp, change: (source: string) => string): boolean {
  const source = readFileSync(file, 'utf8');
  if (!new RegExp(place, 'm').test(source)) return false;
  writeFileSync(file, change(source));
  return true;
}
