import { defineCommand } from '../terminal/define-command.ts';
import { ClusterClient, toClientOptions } from '../runs/cluster-client.ts';
import { requireWorker } from '../temporal/require-worker.ts';
import { formatColumns } from '../render/columns.ts';
import { formatFinding, worstLevel } from '../../workflows/contract/findings.ts';
import { text } from '../terminal/flags.ts';

/** Connects to every cluster and judges each fact: needs a worker, since keys and clusters file are on its host. */
export const checkCommand = defineCommand<{ root?: string }>({
  brief: 'Connect to every cluster of the clusters file and check its state',
  examples: [
    'temporal-hbase check',
    'temporal-hbase check old --json',
    'temporal-hbase check new --root far/20261121T030000Z-k3x9',
  ],
  flags: {
    root: text(
      'Check only whether HBase can start on this storage root or folder (default: check the clusters)',
      'name/folder',
    ),
  },
  arguments: [{ placeholder: 'cluster', brief: 'Only this cluster', optional: true }],
  exits: { 5: 'something is found of level error' },
  async run({ flags, arguments: [cluster], context, output }) {
    await using connected = await context.connect(flags);
    await requireWorker(connected);
    const client = new ClusterClient(toClientOptions(connected, output));
    const clusters = cluster === undefined ? undefined : [cluster];
    const reports = await (flags.root === undefined
      ? client.checkClusters(clusters)
      : client.checkRoot(flags.root, clusters));
    output.document(reports);
    const rows = reports.flatMap((report) => report.facts.map(({ fact, value }) => [report.cluster, fact, value]));
    const findings = reports.flatMap((report) => report.findings);
    for (const line of [...formatColumns(rows), ...findings.map(formatFinding)]) output.line(line);
    return worstLevel(findings) === 'error' ? 5 : 0;
  },
});
