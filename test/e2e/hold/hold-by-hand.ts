/** A hold whose orders and marks a test writes itself, so that it meets the coprocessors without a workflow. */
import path from 'node:path';
import { expect } from 'vitest';
import type { HBaseCluster } from '../../../activities/hbase/cluster.ts';

const SOON = { timeout: 90_000 };

/** A line for a plain client, which then knows the commands of coprocessor.rb. */
export const COMMANDS = `instance_eval(File.read('${path.join(import.meta.dirname, 'coprocessor.rb')}'))`;

/** `target` is the cluster key to which it redirects. */
export async function createHoldByHand(cluster: HBaseCluster, { table, target }: { table: string; target?: string }) {
  const folder = `/user/hbase/holds/${table}`;
  const mark = `${folder}-run/mark-1.json`;
  let number = 0;
  const order = (more: object) => {
    const content = { number: (number += 1), tables: [table], moved: [], target, ...more };
    return cluster.files.create(`${folder}/order-00000${number}.json`, JSON.stringify(content));
  };
  await cluster.placeHoldJar(folder);
  await order({});
  const probe = () => cluster.probeHold(table, folder);
  const until = (stage: string) =>
    expect.poll(async () => Object.keys(await probe()), SOON).toEqual([`${number} ${stage}`]);
  const altered = target === undefined ? [table] : [table, 'hbase:meta'];
  const fence = () => order({ mark }).then(() => until('HOLDING'));
  const decide = (decision: string, file = mark) => cluster.files.create(file, JSON.stringify({ decision }));
  return {
    cluster,
    table,
    folder,
    mark,
    order,
    probe,
    until,
    fence,
    decide,
    async install() {
      for (const one of altered) await cluster.alterTable(one, { addHold: folder });
    },
    /** From the fence until the redirect stands. */
    async cutOver() {
      await fence();
      await decide('cut-over');
      await expect.poll(() => cluster.probeRedirect(folder), SOON).toSatisfy(isRedirecting);
    },
    async [Symbol.asyncDispose]() {
      for (const one of altered)
        if (await cluster.readTable(one)) await cluster.alterTable(one, { removeHold: folder });
    },
  };
}

function isRedirecting(probe: { redirected: string[]; problem?: string } | undefined): boolean {
  return probe?.redirected.length === 1 && probe.problem === undefined;
}
