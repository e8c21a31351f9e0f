/** H93: a server that is down hides no write, and must not cost a compare of all tables. */
import { expect, test } from 'vitest';
import { watchRun } from '../../steps/watch-run.ts';
import { killServer } from '../../../../model/servers.ts';
import { createStepsFixture, replaceVerbs } from '../../steps/steps-fixture.ts';

const MINUTE_MS = 60_000;
/** How long a master keeps a dead server by default. */
const SESSION_MS = 90_000;

async function prepare() {
  const fixture = await createStepsFixture({ traits: { servers: 30 } });
  await fixture.replicate();
  const { clock, old } = fixture;
  const events: string[] = [];
  const watch = async () => {
    void watchRun(fixture).then(({ kind }) => events.push(kind));
    await clock.runFor(10_000);
  };
  const silence = (at: number) => Object.assign(old.state.servers[at]!, { silentSinceMs: clock.nowMs() });
  return { ...fixture, fixture, events, watch, silence };
}

test('nothing is reported while 30 servers stop in turn and the master lists each for another 90 s', async () => {
  const { clock, old, events, watch, silence } = await prepare();
  await watch();
  for (let at = 0; at < 30; at += 1) {
    const { name } = silence(at);
    await clock.runFor(SESSION_MS + at * 1_000);
    killServer(old.state, name);
    await clock.runFor(20_000);
  }
  expect(events).toEqual([]);
  old.state.unloggedMutations.set(old.state.servers.at(-1)!.name, 1);
  for (const table of old.state.tables.values()) table.regions[0]!.server = old.state.servers.at(-1)!.name;
  await clock.runFor(MINUTE_MS);
  expect(events).toEqual(['unlogged-writes']);
});

test('a server that is down when the run begins is not reported', async () => {
  const { clock, old, events, watch, silence } = await prepare();
  const { name } = silence(3);
  await watch();
  await clock.runFor(SESSION_MS);
  killServer(old.state, name);
  await clock.runFor(10 * MINUTE_MS);
  expect(events).toEqual([]);
});

test('a server that returns after a long silence is reported, since it may have taken writes', async () => {
  const { clock, events, watch, silence } = await prepare();
  await watch();
  const server = silence(3);
  await clock.runFor(2 * MINUTE_MS);
  expect(events).toEqual([]);
  server.silentSinceMs = undefined;
  await clock.runFor(MINUTE_MS);
  expect(events).toEqual(['metrics-unreadable']);
});

test('a silent server that the master never declares dead is reported', async () => {
  const { clock, events, watch, silence } = await prepare();
  await watch();
  silence(3);
  await clock.runFor(7 * MINUTE_MS);
  expect(events).toEqual(['metrics-unreadable']);
});

test('a server whose metrics page was unreadable before it stopped is reported', async () => {
  const { fixture, clock, old, events, watch, silence } = await prepare();
  let closed: string | undefined;
  const readUnloggedMutations = async () =>
    (await old.cluster.readUnloggedMutations()).map((one) => (one.server === closed ? { server: closed } : one));
  replaceVerbs(fixture, { readUnloggedMutations });
  await watch();
  closed = old.state.servers[3]!.name;
  await clock.runFor(40_000);
  silence(3);
  await clock.runFor(SESSION_MS);
  expect(events).toEqual(['metrics-unreadable']);
});
