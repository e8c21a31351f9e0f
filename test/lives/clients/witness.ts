/** What a run says of the writes of a table: whether that is true, and which writes it excuses. */
import { formatLateWrites, type LateWrites } from '../../../workflows/contract/migration/late-writes.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { PlainClient } from '../../e2e/plain-client.ts';
import { findTrueCause } from '../causes.ts';
import type { Stage } from '../round.ts';
import { type Clients, toTime } from './clients.ts';

export class Witness {
  readonly #clients: Clients;
  readonly #heard = new Set<string>();
  #wasBlockedForTargetWrites = false;

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  /** A blocker without a true cause is a failure, so a table with only logged writes must cut over. */
  hearBlockers({ blockers }: MigrationStatus): void {
    const { subject, ledger } = this.#clients;
    for (const { code, table, since, message, fix = 'wait' } of blockers) {
      if (table !== subject.table || code === 'held' || fix.startsWith('wait')) continue;
      const said = `${code}: ${message} → ${fix}`;
      if (this.#heard.has(`${since} ${said}`)) continue;
      this.#heard.add(`${since} ${said}`);
      subject.story.push(`# ${toTime(Date.now())} ${said.slice(0, 500)}`);
      this.#clients.blame();
      const cause = findTrueCause(subject, said);
      if (cause === undefined) subject.end('wrong', `it was refused without a true cause: ${said}`);
      else if (code === 'target-writes') this.#wasBlockedForTargetWrites = true;
      else if (code === 'verification') ledger.hear({ of: 'differing rows', atMs: Date.now() });
    }
  }

  /** The blocker excuses only what the run has exported, and the export must have nothing that the clients have not sent. */
  async readExport({ tables }: MigrationStatus, target: PlainClient): Promise<void> {
    const { subject, ledger } = this.#clients;
    const folder = tables.find(({ table }) => table === subject.table)?.targetWrites?.folder;
    if (folder === undefined || !this.#wasBlockedForTargetWrites) return;
    const columns = JSON.parse(await target.run(`exported_columns '${folder}'`)) as string[];
    subject.story.push(`# ${folder} has ${columns.length} cells`);
    ledger.hear({ of: 'target writes', columns });
    const other = columns.find(
      (column) => !ledger.entries.some((one) => one.side === 'target' && one.column === column),
    );
    if (other !== undefined)
      subject.addFailure('wrong', `no client has written ${other} on the target, but ${folder} has it`);
  }

  /** @param sinceMs when the run last stood at its gate. It had to refuse what came before. */
  async hearLateWrites(all: LateWrites[], { stage, sinceMs }: { stage: Stage; sinceMs: number }): Promise<void> {
    const { subject, ledger } = this.#clients;
    const late = ledger.entries.filter(
      ({ side, acknowledgedMs = Infinity }) => side === 'source' && acknowledgedMs >= sinceMs,
    );
    const hasLoad = late.some(({ operation }) => operation === 'load');
    const hasUnlogged = late.some(({ operation, isLogged }) => operation !== 'load' && !isLogged);
    for (const named of all.filter(({ table }) => table === subject.table)) {
      const said = formatLateWrites(named);
      subject.story.push(`# ${said}`);
      if (!(named.kind === 'bulk-load' ? hasLoad : hasUnlogged))
        subject.addFailure('wrong', `it was named without a true cause: ${said}`);
      else if (named.kind !== 'bulk-load') ledger.hear({ of: 'late unlogged writes', sinceMs });
      else
        await stage
          .runOnGateway(named.runOn === 'old' ? 'old' : 'new', named.command)
          .catch((error: Error) => subject.addFailure('wrong', `the advice has failed: ${said}: ${error.message}`));
    }
  }
}
