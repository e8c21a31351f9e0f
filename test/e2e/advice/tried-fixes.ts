/** The fixes that follow-fixes.test.ts carries out. docs/preflight.md marks their codes. `$T` is the table, `$N` its namespace. */

export interface TriedFix {
  code: string;
  /** The command whose plan has the finding. */
  of: 'migration' | 'copy' | 'import';
  /** What is done to a table with rows on the source, and on the target, before the plan. */
  onSource?: string;
  onTarget?: string;
  /** Where the fix is carried out. */
  at: 'source' | 'target';
  /** What the words of the fix mean in HBase's shell. Without it, the command that the fix itself contains is run. */
  means?: string;
}

const WITH_A_ROW = "create $T, 'd'; put $T, 'other', 'd:q', 'x'";
const READ_ONLY = "create $T, 'd'; alter $T, READONLY => 'true'";

export const TRIED_FIXES: readonly TriedFix[] = [
  { code: 'table.disabled', of: 'migration', onSource: 'disable $T', at: 'source', means: 'enable $T' },
  { code: 'table.read-only', of: 'migration', onSource: "alter $T, READONLY => 'true'", at: 'source' },
  { code: 'table.skip-wal', of: 'migration', onSource: "alter $T, DURABILITY => 'SKIP_WAL'", at: 'source' },
  { code: 'table.region-replicas', of: 'migration', onSource: 'alter $T, REGION_REPLICATION => 2', at: 'source' },
  {
    code: 'table.file-tracker',
    of: 'migration',
    onSource: "flush $T; plain_admin.modifyTableStoreFileTracker(table_name($T), 'FILE')",
    at: 'source',
  },
  { code: 'target.has-data', of: 'migration', onTarget: WITH_A_ROW, at: 'target', means: 'disable $T; drop $T' },
  {
    code: 'target.schema-differs',
    of: 'migration',
    onTarget: "create $T, 'x'",
    at: 'target',
    means: 'disable $T; drop $T',
  },
  {
    code: 'namespace.properties',
    of: 'migration',
    onSource: "alter_namespace $N, { METHOD => 'set', 'team' => 'orders' }",
    at: 'target',
  },
  { code: 'copy.not-writable', of: 'copy', onTarget: READ_ONLY, at: 'target', means: "alter $T, READONLY => 'false'" },
  { code: 'copy.family', of: 'copy', onTarget: "create $T, 'x'", at: 'target', means: "alter $T, NAME => 'd'" },
  {
    code: 'import.not-writable',
    of: 'import',
    onTarget: "create $T, 'd'; disable $T",
    at: 'target',
    means: 'enable $T',
  },
  { code: 'import.family', of: 'import', onTarget: "create $T, 'x'", at: 'target', means: "alter $T, NAME => 'd'" },
];

/** These fixes have several steps, and a test of their own in that file. */
export const TRIED_STORIES = ['family.mob', 'restore.needs-snapshot'];
