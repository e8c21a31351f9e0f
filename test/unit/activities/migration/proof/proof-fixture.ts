import { closeProofWindow } from '../../../../../activities/steps/migration/compare/close-proof-window.ts';
import { compareInsideFence } from '../../../../../activities/steps/migration/compare/compare-inside-fence.ts';
import { compareTable } from '../../../../../activities/steps/migration/compare/compare-table.ts';
import { followWals } from '../../../../../activities/steps/migration/compare/follow-wals.ts';
import { openProofWindow } from '../../../../../activities/steps/migration/compare/open-proof-window.ts';
import { renewProofs } from '../../../../../activities/steps/migration/compare/renew-proofs.ts';
import { applyShipped } from '../../../../model/writes.ts';
import { createStepsFixture, PEER_ID, replaceVerbs, TABLE } from '../../steps/steps-fixture.ts';

export const toKey = (at) => ((at * 2_654_435_761) >>> 0).toString(16).padStart(8, '0');

const nothing = async (_proof) => {};

/** A table that was compared whole, and the steps by which a workflow keeps its proof. */
export async function startProof({
  writeProof = { by: 'sums', rowsPerSecond: 25_000 },
  traits = {},
  before = nothing,
  whileHeld = nothing,
  restMs = 30_000,
} = {}) {
  const fixture = await createStepsFixture({
    traits: { rollDelayMs: 100, ...traits },
    writeProof,
    showKeys: true,
  });
  await fixture.replicate(20);
  const writers = createWriters(fixture);
  await before({ ...fixture, ...writers });
  await fixture.clock.runFor(1_000);
  const { run, table, clock } = fixture;
  await fixture.call(openProofWindow, { run, window: { next: 1 } });
  await whileHeld({ ...fixture, ...writers });
  const whole = { run, table, level: 'cells', method: 'agents', peerId: PEER_ID, showKeys: true } as const;
  const first = await fixture.call(compareTable, whole);
  const state = { held: 1, sinceMs: first.provenUntilMs, proof: first.proof };
  // Every row is read that is written right after a whole compare.
  await clock.runFor(restMs);
  return { ...fixture, ...writers, ...createSteps(fixture, state), first, state, read: watchReads(fixture) };
}

function createWriters({ old, new: target, clock, settle }) {
  const toMutation = (row, more) => ({ row, family: 'd', qualifier: '61', type: 'put', value: 'aa', ...more });
  const put = (row, more = {}) => old.mutate(TABLE, toMutation(row, more));
  return {
    put,
    putOnTarget: (row, more = {}) => target.mutate(TABLE, toMutation(row, more)),
    /** The cell is in the source's WAL, and replication passes it over. */
    putUnshipped(row, more = {}) {
      const cell = put(row, more);
      const entry = old.state.wals.flatMap(({ entries }) => entries).find(({ cells }) => cells.includes(cell));
      entry.consumedBy.push(target.state.clusterId);
      return cell;
    },
    ship: (...cells) => applyShipped(target.state, { table: TABLE, cells, consumedBy: [old.state.clusterId] }),
    /** Ordinary writes, each to another row. */
    async writeMany(count, first = 1_000, batch = 20) {
      for (let at = 0; at < count; at += 1) {
        put(toKey(first + at));
        if (at % batch === batch - 1) await clock.runFor(200);
      }
    },
    compactSource() {
      const { rows, families } = old.state.tables.get(TABLE);
      rows.compact({ rules: families, nowMs: clock.nowMs(), holdMs: 0 });
    },
    async rollSource() {
      await settle(old.cluster.rollWals());
      await clock.runFor(150);
    },
  };
}

function createSteps(fixture, state) {
  const { run, table, call, clock, settle, old } = fixture;
  const toFenceInput = () => ({
    run,
    tables: [{ table, sinceMs: state.sinceMs, proof: state.proof, cells: 1e9 }],
    epoch: 1,
    window: { held: state.held },
    loadedUntilMs: {},
    level: 'cells',
    fullInsideFenceCells: 0,
    showKeys: true,
    peerIds: [PEER_ID],
  });
  async function openNext() {
    const window = { held: state.held, next: state.held + 1 };
    const { heldFromMs } = await call(openProofWindow, { run, window });
    const tables = [{ table: TABLE, sinceMs: state.sinceMs, proof: state.proof, peerId: PEER_ID }];
    return { run, window: { ...window, heldFromMs }, tables };
  }
  async function endRenewal(input) {
    const renewed = await call(renewProofs, input);
    const [equal] = renewed.equal;
    if (equal === undefined) return renewed;
    Object.assign(state, { held: input.window.next, sinceMs: equal.provenUntilMs });
    await call(closeProofWindow, { run, keep: state.held });
    return renewed;
  }
  return {
    openNext,
    endRenewal,
    renew: async () => endRenewal(await openNext()),
    follow: () => call(followWals, toFenceInput()),
    /** The drain has rolled the source, and has waited for replication. */
    async fence() {
      await settle(old.cluster.rollWals());
      await clock.runFor(30_000);
      return (await call(compareInsideFence, toFenceInput()))[0];
    },
  };
}

/** The rows that the steps read on the source. */
function watchReads(fixture) {
  const read = [];
  const { cluster } = fixture.old;
  replaceVerbs(fixture, {
    digestRows: (request) => (read.push(...(request.rows ?? [])), cluster.digestRows(request)),
    async digestRange(range) {
      const page = await cluster.digestRange(range);
      // A span that is too wide is given up, and its rows are then asked for by their keys.
      if (page.done) read.push(...fixture.old.state.tables.get(TABLE).rows.keys(range.startRow, range.stopRow));
      return page;
    },
  });
  return read;
}
