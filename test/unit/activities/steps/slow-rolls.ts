import { replaceVerbs } from './steps-fixture.ts';

const ROLL_MS = 3_000;

/** The servers create their next WAL at once, and take seconds to queue it and to close the old one (HB12). */
export function slowDownRolls(fixture, name: 'old' | 'new'): void {
  const { cluster } = fixture[name];
  let rolling = [];
  const toSuccessor = (wal) => ({ ...wal, name: `${wal.group}.${wal.startedMs + 1}`, startedMs: wal.startedMs + 1 });

  async function rollWals() {
    rolling = (await cluster.readPeerQueues('none')).newestWals.map((wal) => wal.name);
    fixture.clock.after(ROLL_MS, () => void cluster.rollWals());
  }

  async function readPeerQueues(id) {
    const queues = await cluster.readPeerQueues(id);
    const newestWals = queues.newestWals.map((wal) => (rolling.includes(wal.name) ? toSuccessor(wal) : wal));
    return { ...queues, newestWals };
  }

  replaceVerbs(fixture, { rollWals, readPeerQueues }, name);
}
