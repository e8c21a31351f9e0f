import type { BackupOutline, BackupRecord, Catalogue } from '../../../workflows/contract/backup/record.ts';
import type { RootCatalogue } from './create-catalogue.ts';

/**
 * Chooses backups from the outlines, and reads their full records, in the same order. A cached outline may be of a
 * record that has since been lost or damaged. In that case `choose` is called again, and sees the damage.
 */
export async function readChosen<Choice extends { from: [BackupOutline, ...BackupOutline[]] }>(
  catalogue: RootCatalogue,
  choose: (outlines: Catalogue) => Choice | Promise<Choice>,
): Promise<Choice & { records: [BackupRecord, ...BackupRecord[]] }> {
  for (let outlines = await catalogue.readOutlines(); ;) {
    const choice = await choose(outlines);
    const ids = choice.from.map(({ record }) => record.id);
    const found = await Promise.all(ids.map((id) => catalogue.readRecord(id)));
    const records = found.flatMap((one) => (one !== undefined && 'value' in one ? one.value : []));
    const [first, ...more] = records;
    if (first !== undefined && records.length === ids.length) return { ...choice, records: [first, ...more] };
    outlines = await catalogue.readOutlines(ids);
  }
}
