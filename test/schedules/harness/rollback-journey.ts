import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { arrangeAccidents } from './accidents.ts';
import { arrangeMoreAccidents, disturb, type JourneyKind, judgeLeftovers, judgeMoves, toHome } from './journey.ts';

/** A migration or a standing replication cuts over with a window, goes back and forth, and stays. */
export const ROLLBACKS: JourneyKind = {
  adjust: (scenario, random) => ({
    ...scenario,
    input: { ...scenario.input, cutover: { ...scenario.input.cutover, rollbackWindow: '6m' } },
    ...(random.chance(0.3) && { replication: { compareEvery: '10m' } }),
  }),
  begin(schedule) {
    const { simulator, random, scenario, marks, clock, told } = schedule;
    arrangeAccidents({ ...schedule, hasCutOver: () => marks.some(({ decision }) => decision === 'cut-over') });
    const wanted = random.pick([1, 2, 2, 3]);
    const completes = random.chance(0.7);
    let asked = 0;
    let askedAtMs = -Infinity;
    const ask = (message: string, body: object) => {
      if (clock.nowMs() - askedAtMs < 10_000) return;
      [asked, askedAtMs] = [asked + 1, clock.nowMs()];
      simulator.handle('migrate').signal(message, { by: 'ann', ...body });
      if (asked > 4) return;
      arrangeMoreAccidents(schedule);
      disturb(schedule, { mayCancel: marks.length > 0 });
    };
    const act = ({ phase, wayBack, requested, notices, blockers }: MigrationStatus) => {
      const moves = marks.filter(({ decision }) => decision === 'cut-over').length;
      if (moves > 1) told.add(moves === 2 ? 'rolled back' : 'cut over again');
      if (notices.some(({ message }) => message.includes('cancelled the'))) told.add('move cancelled');
      if (wayBack?.ended) told.add(`way back ended by ${wayBack.ended.by}`);
      // The command that lifts the application's fence has failed, and `startPerson` does nothing after a mark.
      if (blockers.some(({ code, message }) => code === 'held' && message.includes('unfence')))
        simulator.handle('migrate').signal('resume', { code: 'held' });
      if (requested) return;
      if (phase === 'replicating') ask('startCutover', { cutover: scenario.input.cutover });
      if (phase !== 'way-back' || random.chance(0.7)) return;
      if (moves < wanted && asked < 8) ask(wayBack?.isRolledBack ? 'startCutover' : 'rollBack', {});
      else if (completes) simulator.handle('migrate').signal('completeMigration', { by: 'ann' });
    };
    const homeOf = (table: string) => toHome(marks, table);
    const judge = (residues: string[]) => [...judgeMoves(schedule), ...judgeLeftovers(schedule, { homeOf, residues })];
    return { act, homeOf, judge };
  },
};
