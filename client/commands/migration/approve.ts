import { Failure } from '../../../workflows/contract/failure.ts';
import { FAILURES } from '../../../workflows/contract/failures.ts';
import { describeRehearsal } from '../../../workflows/contract/migration/describe-pause.ts';
import { NOT_YET } from '../../../workflows/contract/migration/describe-switch.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';
import { judgeSwitch } from '../../migration/judge-switch.ts';
import { formatEvidence } from '../../render/migration/migration-status.ts';
import { confirm, isAsked } from '../../terminal/confirm.ts';
import { flag, text } from '../../terminal/flags.ts';
import { type Call, defineMessage, NOT_APPROVED } from './define-message.ts';

export const approveCommand = defineMessage<{ digest?: string; wait?: boolean; rehearse?: boolean }>({
  brief: 'Approve the cutover that `status` shows; do not switch the clients until it says "switch now"',
  examples: ['temporal-hbase approve migrate-dc-exit-1 --digest 3f2a… --wait'],
  exits: {
    1: 'not approved: the answer was no',
    [FAILURES['cutover.failed'].exit]:
      'with --wait: the clients were not switched; the error says where they can write',
  },
  flags: {
    digest: text('Evidence digest that `status` shows (default: it is shown here, and you are asked)', 'sha256'),
    rehearse: flag('Pause the writes as the cutover would, and give them back; this corrects the forecast'),
    wait: flag(
      'Follow it until you have to switch the clients, or the switch command has run; Ctrl-C leaves it running',
    ),
  },
  async send(client, { workflowId, by, flags, call }) {
    const { rehearse = false } = flags;
    const digest = flags.digest ?? (await askForDigest(call, await client.readStatus(workflowId), rehearse));
    if (digest === undefined) return NOT_APPROVED;
    const approve = async () =>
      toAnswerLines(await client.approveCutover(workflowId, { by, digest, ...(rehearse && { rehearse }) }));
    if (flags.wait !== true) return approve();
    const before = await client.readStatus(workflowId);
    for (const line of await approve()) call.output.note(line);
    return waitForSwitch(call, before);
  },
});

/**
 * Handles an approval without a digest. At a terminal it shows the evidence and asks for confirmation. In a script it
 * refuses, since only a digest shows which evidence was reviewed.
 */
async function askForDigest(
  { context, output }: Call,
  status: MigrationStatus,
  rehearse: boolean,
): Promise<string | undefined> {
  const { workflowId, phase, evidenceDigest, canCutOver, blockers } = status;
  if (evidenceDigest === undefined || !canCutOver) {
    const state =
      phase === 'awaiting-approval' ? `${workflowId} cannot be approved now` : `too early: ${workflowId} is ${phase}`;
    const reasons = blockers.map(({ message, fix }) => (fix === undefined ? message : `${message} → ${fix}`));
    throw new Failure('message.refused', [state, ...reasons].join('; '));
  }
  if (!isAsked(context, { isAgreed: false })) {
    const command = `temporal-hbase approve ${toShellWord(workflowId)} --digest ${evidenceDigest}${rehearse ? ' --rehearse' : ''}`;
    throw new Failure('message.refused', `a script must name the digest of what it approves: ${command}`);
  }
  for (const line of formatEvidence(status)) output.note(line);
  const isAgreed = await confirm(context, {
    question: rehearse ? 'Pause the writes for a rehearsal?' : 'Cut over?',
    isAgreed: false,
  });
  return isAgreed ? evidenceDigest : undefined;
}

/** Splits the run's reply to an approval, so that the advice not to switch the clients yet has its own line. */
function toAnswerLines(answer: string): string[] {
  const at = answer.lastIndexOf(`; ${NOT_YET}`);
  return at < 0 ? [answer] : [answer.slice(0, at), answer.slice(at + 2)];
}

async function waitForSwitch(call: Call, before: MigrationStatus): Promise<string[]> {
  const { workflowId, target } = before;
  const { followMigration } = await import('../../migration/watch-migration.ts');
  const until = (status: MigrationStatus): boolean => judgeSwitch(status, before) !== 'wait';
  const { status } = await followMigration({ ...call, workflowId }, { until });
  if (judgeSwitch(status, before) === 'rehearsed') return [describeRehearsal(status.cutovers.at(-1) ?? {})];
  if (judgeSwitch(status, before) === 'switched') return [`the clients are switched: they use ${target}`];
  return [`switch now: move the clients to ${target}, then send clientsSwitched`];
}
