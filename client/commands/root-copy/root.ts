import { buildRouteMap } from '@stricli/core';
import { formatRootReport } from '../../render/root-copy.ts';
import { START_FLAGS, type StartFlags, startOperation } from '../../runs/start-operation.ts';
import type { AppContext } from '../../terminal/context.ts';
import { type CommandCall, defineCommand } from '../../terminal/define-command.ts';
import { count, flag, splitList, text } from '../../terminal/flags.ts';
import { readRequest } from '../../terminal/read-request.ts';

interface RootFlags extends StartFlags {
  acceptWarnings?: string;
}

interface CopyFlags extends RootFlags {
  root?: string;
  from?: string;
  move?: boolean;
  stop?: string;
  start?: string;
  approval?: 'manual' | 'automatic';
  maxDowntime?: string;
  compare?: 'cells' | 'files';
  mappers?: number;
  bandwidthMb?: number;
}

const ROOT_FLAGS = {
  ...START_FLAGS,
  acceptWarnings: text('Codes of warnings to accept, comma-separated (default: none)', 'codes'),
};

const copyCommand = defineCommand<CopyFlags>({
  brief: 'Copy the whole root directory of a cluster; HBase is stopped for the last part',
  examples: [
    'temporal-hbase root copy --cluster old --root far --plan',
    'temporal-hbase root copy --cluster old --root far --move --wait',
    'temporal-hbase root copy --cluster new --from far/20261121T030000Z-k3x9 --root near --wait',
  ],
  flags: {
    ...ROOT_FLAGS,
    root: text('Storage root that gets the copy, in a new folder (default: that of --input)', 'root'),
    from: text("Copy this earlier copy, and stop nothing (default: the cluster's root directory)", 'name/folder'),
    move: flag('HBase stays stopped at the end'),
    stop: text('Command of the clusters file that stops HBase (default: you stop it)', 'command'),
    start: text('Command of the clusters file that starts HBase again (default: you start it)', 'command'),
    approval: {
      kind: 'enum',
      values: ['manual', 'automatic'],
      brief: 'Whether a person says when the downtime begins (default: manual)',
      optional: true,
    },
    maxDowntime: text('Give up and start HBase again after this time (default: no limit)', '2h'),
    compare: {
      kind: 'enum',
      values: ['cells', 'files'],
      brief: 'Record every cell for `root open`, or compare only the files (default: cells)',
      optional: true,
    },
    mappers: count('Mappers of each copy job (default: 4)'),
    bandwidthMb: count('MB/s of each mapper (default: no limit)'),
  },
  run: (call) => {
    const { root, from, move, stop, start, approval, maxDowntime, compare, mappers, bandwidthMb } = call.flags;
    const copy = { mappers, bandwidthMb };
    return startAndReport('copyRoot', call, { root, from, move, stop, start, approval, maxDowntime, compare, copy });
  },
});

const openCommand = defineCommand<RootFlags>({
  brief: 'Compare a cluster that was started on a copy with its record, then allow writes',
  examples: ['temporal-hbase root open --cluster new --wait'],
  flags: ROOT_FLAGS,
  run: (call) => startAndReport('openRootCopy', call, {}),
});

export const rootRoutes = buildRouteMap<string, AppContext>({
  routes: { copy: copyCommand, open: openCommand },
  docs: { brief: 'Move or copy a whole cluster by its root directory, with downtime' },
});

async function startAndReport(
  type: 'copyRoot' | 'openRootCopy',
  call: CommandCall<RootFlags>,
  more: object,
): Promise<void> {
  const { input: file, cluster, acceptWarnings } = call.flags;
  const options = { cluster, acceptWarnings: splitList(acceptWarnings), ...more };
  const report = await startOperation(type, call, await readRequest(type, { file, options }));
  if (report !== undefined) for (const line of formatRootReport(report)) call.output.line(line);
}
