import { BACKUP_CODES } from '../../workflows/contract/backup/finding-codes.ts';
import { OWN_SNAPSHOT_CODES } from '../../workflows/contract/local-snapshots/finding-codes.ts';
import { PREFLIGHT_CODES } from '../../workflows/contract/migration/preflight-codes.ts';
import { TABLE_COPY_CODES } from '../../workflows/contract/table-copy/finding-codes.ts';
import { ROOT_COPY_CODES } from '../../workflows/contract/root-copy/finding-codes.ts';
import { OPEN_RUN_CODES } from '../../workflows/contract/open-run-codes.ts';
import { TRIED_CODES } from '../../test/e2e/advice/tried-fixes.ts';

/** The tables of docs/preflight.md. */
export const formatPreflight = () => formatCodes(PREFLIGHT_CODES);
export const formatBackupFindings = () => formatCodes(BACKUP_CODES);
export const formatSnapshotFindings = () => formatCodes(OWN_SNAPSHOT_CODES);
export const formatCopyFindings = () => formatCodes(TABLE_COPY_CODES);
export const formatRootFindings = () => formatCodes(ROOT_COPY_CODES);
export const formatOpenRunFindings = () => formatCodes(OPEN_RUN_CODES);

function formatCodes(codes) {
  const rows = Object.entries(codes).map(
    ([code, { level, meaning, fix }]) =>
      `| \`${code}\` | ${level} | ${meaning} | ${fix}${TRIED_CODES.has(code) ? ' (tested)' : ''} |`,
  );
  return ['| code | level | meaning | fix |', '| --- | --- | --- | --- |', ...rows].join('\n');
}
