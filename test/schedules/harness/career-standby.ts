/** A third cluster that someone else's peer feeds, and what its owner does when a run prints advice about that peer. */

import { doesPeerMatch } from '../../../activities/hbase/peer-match.ts';
import type { Finding } from '../../../workflows/contract/findings.ts';
import { runPeerCommand } from '../../model/peer-shell.ts';
import { addOtherPeer, type NewPeer } from '../../model/replication.ts';
import { WRITER_FAMILIES } from '../../model/writer.ts';
import { listTwinCommands } from '../../support/twin-advice.ts';
import type { Side } from './career-world.ts';
import { readRows } from './moves.ts';
import { type SteeredRun, TABLES } from './steered-run.ts';

export const STANDBY = 'dr';
const PEER = 'to_dr';
/** An event adds the family `m`, and a peer stops for all its tables if the standby lacks a family. */
const FAMILIES = [...WRITER_FAMILIES, { name: 'm' }];
const SHIPPING_MS = 120_000;
/** Up to 0.4.0 this was all that a run said. */
const AFTER_THE_CUTOVER = /After the cutover the writes go to (\w+)\. .*add a peer there to the same cluster/;

interface Feeding {
  story: string[];
  shape: 'by table' | 'by namespace';
}

export class CareerStandby {
  readonly #run: SteeredRun;
  readonly #story: string[];
  readonly #peer: NewPeer;
  readonly #fed = new Set<string>();
  /** `table row` of each write that the peer, or one that takes its place, has to ship. */
  readonly #owed = new Set<string>();

  private constructor(run: SteeredRun, { story, shape }: Feeding) {
    [this.#run, this.#story] = [run, story];
    const carried =
      shape === 'by table' ? { tables: TABLES.map((table) => ({ table, families: [] })) } : { namespaces: ['shop'] };
    this.#peer = { id: PEER, clusterKey: run.world.member(STANDBY).state.clusterKey, ...carried };
  }

  static async feed(run: SteeredRun, feeding: Feeding): Promise<CareerStandby> {
    const standby = new CareerStandby(run, feeding);
    run.world.member(STANDBY).state.namespaces.add('shop');
    const scopes = Object.fromEntries(WRITER_FAMILIES.map(({ name }) => [name, 1]));
    for (const table of TABLES) {
      await standby.addTable(table, 'old');
      await run.settle(run.old.cluster.alterTable(table, { scopes }));
    }
    await standby.#addPeer('old', standby.#peer);
    return standby;
  }

  /**
   * A printed twin names its tables, so the owner adds a new table of the namespace to it.
   *
   * @returns whether the standby gets the table, which then needs a scope.
   */
  async addTable(table: string, side: Side): Promise<boolean> {
    if (this.#peer.tables?.every((one) => one.table !== table)) return false;
    const { cluster } = this.#run.world.member(STANDBY);
    await this.#run.settle(cluster.createTable({ table, families: FAMILIES, splitKeys: [] }));
    await this.#addToTwin(table, side);
    this.#fed.add(table);
    return true;
  }

  /** A failover checks no twin, so the owner adds the tables that a standing replication has taken since its plan. */
  async addLateTables(side: Side): Promise<void> {
    for (const table of this.#fed)
      if (!TABLES.includes(table) && this.#run[side].state.tables.has(table)) await this.#addToTwin(table, side);
  }

  async #addToTwin(table: string, side: Side): Promise<void> {
    const twin = this.#run[side].state.peers.get(PEER);
    if (twin && !doesPeerMatch(twin, table))
      await this.#run.settle(this.#run[side].cluster.setPeerTables(PEER, [...twin.tables, { table, families: [] }]));
  }

  isFed(table: string): boolean {
    return this.#fed.has(table);
  }

  expect(table: string, row: string): void {
    if (this.#fed.has(table)) this.#owed.add(`${table} ${row}`);
  }

  /** A delete reaches the standby from either cluster. */
  forget(table: string, row: string): void {
    this.#owed.delete(`${table} ${row}`);
  }

  /** Types the commands that a finding or a blocker prints for a twin of the peer. */
  async addTwin({ fix = '' }: { fix?: string | undefined }): Promise<void> {
    for (const { cluster, command } of listTwinCommands(fix)) {
      this.#story.push(`${cluster}> ${command}`);
      await this.#run.settle(runPeerCommand(this.#run.world.member(cluster), command));
    }
  }

  async followLateAdvice(findings: Finding[]): Promise<void> {
    for (const { fix = '' } of findings) {
      const side = AFTER_THE_CUTOVER.exec(fix)?.[1] as Side | undefined;
      if (side !== undefined && !this.#run[side].state.peers.has(PEER)) await this.#addPeer(side, this.#peer);
    }
  }

  /** The owed rows of the tables in use that do not arrive. */
  async findMissing(rowsInUse: Record<string, string[]>): Promise<string[]> {
    const { clock, world } = this.#run;
    for (const endMs = clock.nowMs() + SHIPPING_MS; ; await clock.runFor(5_000)) {
      const missing = Object.entries(rowsInUse).flatMap(([table, rows]) => {
        const arrived = readRows(world.member(STANDBY), table);
        return rows.filter((row) => !arrived.includes(row)).map((row) => `${table} ${row}`);
      });
      const owed = missing.filter((row) => this.#owed.has(row));
      if (owed.length === 0 || clock.nowMs() > endMs) return owed;
    }
  }

  async #addPeer(side: Side, peer: NewPeer): Promise<void> {
    const { state, cluster } = this.#run[side];
    this.#story.push(`${side}> add_peer ${JSON.stringify(peer)}`);
    await this.#run.settle(addOtherPeer(state, peer).then(() => cluster.enablePeer(peer.id)));
  }
}
