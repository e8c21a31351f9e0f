import type { CutoverInput } from '../../../workflows/contract/migration/requests/start-cutover.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { formatBytes, formatDuration } from '../../../workflows/contract/quantities.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { formatEvidence } from '../../render/migration/migration-status.ts';
import { flag, splitList, text } from '../../terminal/flags.ts';
import { readFields } from '../../terminal/read-request.ts';
import { defineMessage, type Sending } from './define-message.ts';
import { REQUEST_FLAGS, type RequestFlags } from './request-flags.ts';

type CutoverFlags = Pick<
  RequestFlags,
  'input' | 'maxWritePause' | 'fence' | 'switchClients' | 'rollbackWindow' | 'approvers' | 'acceptWarnings'
> & { wait?: boolean };

const WAIT_FOR_GATE = flag('Follow it until it asks for the approval; Ctrl-C leaves it running');

export const rollbackCommand = defineMessage<{ wait?: boolean }>({
  brief: 'Move the clients back, with every write since the cutover; it asks for an approval first',
  examples: ['temporal-hbase rollback migrate-dc-exit-1 --wait'],
  flags: { wait: WAIT_FOR_GATE },
  async send(client, sending) {
    const { workflowId, by, call } = sending;
    const before = await client.readStatus(workflowId);
    const answer = await client.rollBack(workflowId, by);
    for (const line of formatReturn(before)) call.output.note(line);
    return followMove({ ...sending, answer });
  },
});

export const cutoverCommand = defineMessage<CutoverFlags>({
  brief: 'Cut over a standing replication, or cut over again after a rollback; it asks for an approval first',
  examples: [
    'temporal-hbase cutover replicate-shop --switch-clients switch-dns --rollback-window 48h',
    'temporal-hbase cutover migrate-dc-exit-1 --wait',
  ],
  flags: {
    input: text('JSON file with "cutover" and "acceptWarnings", - for standard input (default: flags only)', 'file'),
    maxWritePause: REQUEST_FLAGS.maxWritePause,
    fence: REQUEST_FLAGS.fence,
    switchClients: REQUEST_FLAGS.switchClients,
    rollbackWindow: REQUEST_FLAGS.rollbackWindow,
    approvers: REQUEST_FLAGS.approvers,
    acceptWarnings: REQUEST_FLAGS.acceptWarnings,
    wait: WAIT_FOR_GATE,
  },
  async send(client, sending) {
    const settings = await readCutover(sending.flags);
    const answer = await client.startCutover(sending.workflowId, { ...settings, by: sending.by });
    return followMove({ ...sending, answer });
  },
});

export const completeCommand = defineMessage({
  brief: 'Close the way back before its time; the clients stay where they are',
  examples: ['temporal-hbase complete migrate-dc-exit-1'],
  flags: {},
  send: (client, { workflowId, by }) => client.completeMigration(workflowId, by),
});

async function readCutover({ input: file, acceptWarnings, approvers, ...flags }: CutoverFlags): Promise<CutoverInput> {
  const { maxWritePause, fence, switchClients, rollbackWindow } = flags;
  const cutover = { maxWritePause, fence, switchClients, rollbackWindow, approvers: splitList(approvers) };
  const settings = readFields({ file, options: { cutover, acceptWarnings: splitList(acceptWarnings) } });
  const { parseCutover } = await import('../../../workflows/contract/migration/requests/start-cutover.ts');
  parseCutover(settings);
  return settings;
}

/** What a rollback has to ship, and what the last move has cost. */
function formatReturn({ source, heldWals, moves = [] }: MigrationStatus): string[] {
  const pauseMs = moves.at(-1)?.cutovers.at(-1)?.pauseToMarkMs;
  return [
    ...(heldWals
      ? [`backlog: up to ${formatBytes(heldWals.bytes)} of WALs on ${source} (as of ${heldWals.asOf})`]
      : []),
    ...(pauseMs === undefined ? [] : [`the last cutover paused writes for ${formatDuration(pauseMs)} until its mark`]),
  ];
}

/** The settings of a cutover are checked after the answer, so a script learns here whether they were refused. */
async function followMove({
  workflowId,
  flags,
  call,
  answer,
}: Sending<{ wait?: boolean }> & { answer: string }): Promise<string[]> {
  const { waitForMove } = await import('../../migration/follow-move.ts');
  const status = await waitForMove({ ...call, workflowId, untilGate: flags.wait === true });
  const id = toShellWord(workflowId);
  if (!status.canCutOver) return [answer, `follow: temporal-hbase status ${id} --watch`];
  return [...formatEvidence(status), `approve: temporal-hbase approve ${id} --digest ${status.evidenceDigest}`];
}
