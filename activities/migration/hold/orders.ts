/** The orders that the coprocessors of a hold follow: numbered files in its record, of which the newest counts. */
import * as z from 'zod';
import { toHoldId } from '../../../workflows/contract/migration/hold.ts';
import { parseFile, requireSound } from '../../parse-file.ts';
import type { HBaseCluster } from '../../hbase/cluster.ts';
import type { RunSide } from '../../step/define-step.ts';
import type { StepDeps } from '../../step/deps.ts';

/** WARNING: `Order.java` reads these files, also in a jar of an earlier release; only add optional fields. */
const orderSchema = z.object({
  number: z.number(),
  /** The tables of the cutover. They take writes until an order names a mark. */
  tables: z.array(z.string()),
  /** The path of the file that decides the attempt. Writes are held until it exists. */
  mark: z.string().optional(),
  /** The tables of an earlier cutover, which were made READONLY. */
  moved: z.array(z.string()),
  /** The cluster key of the target. Only a redirect has it. */
  target: z.string().optional(),
});
export type HoldOrder = z.output<typeof orderSchema>;

const ORDER_FILE = /^order-\d+\.json$/;

/** A held table may serve reads for this long after the mark, as `View.java` says. */
export const READ_LEASE_MS = 200;

/** One cluster, and the record of the hold there. */
export interface Hold extends RunSide {
  /** The record's folder, as descriptors name it. */
  folder: string;
}

export function toHold({ cluster, record }: RunSide): Hold {
  return { cluster, record, folder: toServerPath(record.folder) };
}

/** The hold of a migration on one of its clusters. It need not exist. */
export async function openHold({ cluster, record }: RunSide, deps: StepDeps): Promise<Hold> {
  const [records, plan] = await Promise.all([deps.runs(cluster.name), record.readPlan()]);
  return toHold({ cluster, record: records.of(toHoldId(plan)) });
}

/** With the NameNode in its descriptor, a snapshot that is restored elsewhere would wait for that NameNode. */
export function toServerPath(path: string): string {
  return path.replace(/^hdfs:\/\/[^/]*/, '');
}

export async function readOrder({ cluster, record }: Hold): Promise<HoldOrder> {
  const names = (await cluster.files.list(record.folder)).map(({ name }) => name);
  const newest = names.toSorted().findLast((name) => ORDER_FILE.test(name));
  if (newest === undefined) return { number: 0, tables: [], moved: [] };
  const path = `${record.folder}/${newest}`;
  return requireSound(record, path, parseFile((await cluster.files.read(path)) ?? '', orderSchema));
}

/** A table that was restored or created from a copied descriptor can name holds that have ended. These have no orders. */
export async function listEndedHolds({ files }: HBaseCluster, folders: readonly string[]): Promise<string[]> {
  const listings = await Promise.all(folders.map((folder) => files.list(folder)));
  return folders.filter((_folder, at) => !listings[at]?.some(({ name }) => ORDER_FILE.test(name)));
}

/**
 * Writes the next order, unless another one takes its number first; then `decide` is asked again. So a step that comes late
 * cannot overrule a later one (H27).
 *
 * @param decide answers what changes, or undefined to keep the order.
 */
export async function changeOrder(
  hold: Hold,
  decide: (order: HoldOrder) => Promise<Partial<HoldOrder> | undefined> | Partial<HoldOrder> | undefined,
): Promise<HoldOrder> {
  const { folder, planPath } = hold.record;
  for (;;) {
    const order = await readOrder(hold);
    const change = await decide(order);
    if (change === undefined) return order;
    const next = { ...order, ...change, number: order.number + 1 };
    const path = `${folder}/order-${String(next.number).padStart(6, '0')}.json`;
    if (await hold.cluster.files.create(path, JSON.stringify(next), { within: planPath })) return next;
  }
}
