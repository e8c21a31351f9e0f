import { createRandom } from '../../model/random.ts';
import { FAILOVERS } from './failover-journey.ts';
import { runJourney } from './journey.ts';
import { ROLLBACKS } from './rollback-journey.ts';
import type { ScheduleOptions } from './run-schedule.ts';

/** Every third seed loses its source. */
export function runJourneyOfSeed(options: Pick<ScheduleOptions, 'seed' | 'verbose' | 'sabotage'>) {
  const random = createRandom(options.seed).fork('journey');
  return runJourney(options.seed % 3 === 0 ? FAILOVERS : ROLLBACKS, { ...options, random });
}
