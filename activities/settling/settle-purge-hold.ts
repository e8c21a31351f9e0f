import type { SettledNotes } from '../../workflows/contract/notes.ts';
import { toRubyString } from '../../workflows/contract/shell-words.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import { isBefore } from '../hbase/versions.ts';
import { hasLongHold } from '../restoring/purge-hold.ts';
import type { NoteValues } from '../run-record/note-values.ts';
import { listLeftOut } from './settle-tables.ts';
import { alterAsOwn, type Leftover, settleEach, type Settling } from './settling.ts';
import { AT_A_QUIET_TIME, canAlterWithoutReopening } from './table-in-use.ts';

type PurgeHold = NoteValues['purge-hold'];

/**
 * Restores the setting by which the run kept compactions from purging delete markers. Purging is safe again once
 * replication has shipped everything (H14).
 */
export async function settlePurgeHolds(settling: Settling): Promise<SettledNotes> {
  const leftOut = await listLeftOut(settling);
  return settleEach<'purge-hold'>(settling, ({ value }) =>
    checkPurgeHold(value, settling, { hasMoved: settling.outcome === 'completed' && !leftOut.includes(value.table) }),
  );
}

async function checkPurgeHold(
  hold: PurgeHold,
  settling: Settling,
  { hasMoved }: { hasMoved: boolean },
): Promise<Leftover> {
  const { table, attribute, before } = hold;
  const { cluster } = settling;
  const now = await cluster.readTable(table);
  if (!now || (now.attributes[attribute] ?? null) === before) return { state: 'settled' };
  // Ask HBase not to reopen the regions even if the table is disabled, since someone may enable it before the alter.
  const keepsRegionsOpen = hasMoved && (await canAlterWithoutReopening(cluster, now));
  // Open regions would keep a long hold behind a descriptor that denies it, so such a hold stays where it can be seen.
  const isLong = hasLongHold(now, before);
  if (hasMoved && now.enabled && (isLong || !keepsRegionsOpen)) {
    const why = `it still keeps delete markers for ${isLong ? 'over a month' : 'up to three minutes'}. ${AT_A_QUIET_TIME}`;
    return { state: 'kept', why, command: await formatReset(cluster, hold) };
  }
  const change = { attributes: { [attribute]: before }, ...(keepsRegionsOpen && { keepsRegionsOpen }) };
  return { state: 'there', action: `set ${attribute} back`, act: () => alterAsOwn(settling, table, change) };
}

/**
 * Returns the shell command that restores the setting. HBase 1 stores it under `CONFIGURATION`, and the shell of 1.2
 * cannot remove an entry there. So on HBase 1 the command sets the cluster's default value instead of removing the
 * entry.
 */
async function formatReset(cluster: HBaseCluster, { table, attribute, before }: PurgeHold): Promise<string> {
  const { shellVersion, settings } = await cluster.readIdentity();
  if (before === null && !isBefore(shellVersion, '2.0.0'))
    return `alter '${table}', METHOD => 'table_att_unset', NAME => ${toRubyString(attribute)}`;
  const value = before ?? settings[attribute] ?? '0';
  return `alter '${table}', CONFIGURATION => {${toRubyString(attribute)} => ${toRubyString(value)}}`;
}
