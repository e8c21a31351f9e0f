import { COPY_LIMITS } from '../../../contract/copy.ts';
import type { ChangeCutover } from '../../../contract/migration/cutover-change.ts';
import {
  type Approval,
  type CancelMigration,
  type ChangeCopyLimits,
  DISK_LIMIT_RANGE,
  type CutOverWithout,
  type Rejection,
  type Remark,
  type Resume,
  type RetryTable,
} from '../../../contract/migration/messages.ts';
import type { FailBack, FailOver, StartCutover } from '../../../contract/migration/moves.ts';
import { parseInstant } from '../../../contract/parse-time.ts';

/** The shape of the JSON object that a message carries. */
export interface Body<B> {
  /** A sample body, ready to paste. Descriptions and refusals show it. */
  example: string;
  /** @returns undefined if the body has another shape. */
  read(raw: unknown): B | undefined;
}

type Fields = Record<string, unknown>;

const LIMITS = Object.entries({ ...COPY_LIMITS, diskLimitPercent: DISK_LIMIT_RANGE } satisfies Record<
  keyof Omit<ChangeCopyLimits, 'by'>,
  object
>);

const plainApproval = body<Approval>(
  { by: 'your name', digest: 'evidenceDigest of status' },
  (raw) =>
    hasText(raw, 'by', 'digest') &&
    (raw['notAfter'] === undefined || isTime(raw['notAfter'])) &&
    mayHaveFlag(raw, 'rehearse'),
);

/** Before a digest, this means the same as `rehearse`. WARNING: it is in recorded histories; never change it. */
const REHEARSAL_PREFIX = 'rehearse:';

function readApproval(raw: unknown): Approval | undefined {
  const approval = plainApproval.read(raw);
  if (approval?.digest.startsWith(REHEARSAL_PREFIX) !== true) return approval;
  return { ...approval, digest: approval.digest.slice(REHEARSAL_PREFIX.length), rehearse: true };
}

/** The bodies are checked by hand, so that no schema library is loaded into Temporal's sandbox. */
export const readBody = {
  approval: { example: plainApproval.example, read: readApproval },
  rejection: body<Rejection>(
    { by: 'your name', reason: 'why' },
    (raw) => hasText(raw, 'by') && mayHaveText(raw, 'reason'),
  ),
  retryTable: body<RetryTable>({ table: 'shop:orders' }, (raw) => hasText(raw, 'table') && mayHaveFlag(raw, 'repair')),
  cutOverWithout: body<CutOverWithout>(
    { by: 'your name', tables: ['shop:orders'] },
    (raw) => hasText(raw, 'by') && isTextList(raw['tables']),
  ),
  cancelMigration: body<CancelMigration>(
    { dropTargetTables: false },
    (raw) => mayHaveText(raw, 'by') && mayHaveFlag(raw, 'dropTargetTables') && mayHaveFlag(raw, 'giveUp'),
  ),
  resume: body<Resume>({ by: 'your name', code: 'disk' }, (raw) => mayHaveText(raw, 'by') && mayHaveText(raw, 'code')),
  changeCopyLimits: body<ChangeCopyLimits>(
    { by: 'your name', mappers: 2, bandwidthMb: 20, parallelTables: 1 },
    (raw) =>
      mayHaveText(raw, 'by') &&
      LIMITS.every(([name, range]) => mayCount(raw, name, range)) &&
      LIMITS.some(([name]) => raw[name] !== undefined),
  ),
  // Only `by` is checked here. An activity validates the cutover's settings later, and reports all problems at once.
  startCutover: body<StartCutover>(
    { by: 'your name', cutover: { maxWritePause: '30s', rollbackWindow: '48h' } },
    (raw) => mayHaveText(raw, 'by'),
  ),
  changeCutover: body<ChangeCutover>(
    { by: 'your name', maxWritePause: '2m' },
    (raw) => mayHaveText(raw, 'by') && Object.entries(raw).some(([name, value]) => name !== 'by' && value !== null),
  ),
  failOver: body<FailOver>({ by: 'your name' }, (raw) =>
    ['by', 'digest', 'switchClients'].every((name) => mayHaveText(raw, name)),
  ),
  failBack: body<FailBack>(
    { by: 'your name', cutover: { maxWritePause: '30s' } },
    (raw) => mayHaveText(raw, 'by') && mayHaveFlag(raw, 'giveUpUnshipped') && mayHaveTexts(raw, 'without'),
  ),
  remark: body<Remark>({ by: 'your name' }, (raw) => mayHaveText(raw, 'by')),
};

/**
 * Refuses an ambiguous `notAfter`. The gate parses it with `Date.parse`, as earlier releases did. That function reads a
 * time without a zone in the worker's own zone, and accepts February 31 as a day in March.
 */
export function refuseUnclearNotAfter(raw: unknown): string | undefined {
  const written = isRecord(raw) ? raw['notAfter'] : undefined;
  if (typeof written !== 'string' && typeof written !== 'number') return undefined;
  // A date without a time means 00:00 UTC on every worker.
  const parsed = parseInstant(String(written).replace(/^\d{4}-\d\d-\d\d$/, '$&T00:00Z'));
  const field = `notAfter ${JSON.stringify(written).slice(0, 80)}`;
  if ('rule' in parsed) return `${field} ${parsed.rule}`;
  return Date.parse(String(written)) === parsed.ms
    ? undefined
    : `${field} must be written as "${new Date(parsed.ms).toISOString()}"`;
}

function body<B extends object>(example: B, isOfShape: (raw: Fields) => boolean): Body<B> {
  return {
    example: JSON.stringify(example),
    read: (raw) => {
      // The Web UI sends no payload if its input box is empty.
      const fields = raw === undefined || raw === null ? {} : raw;
      return isRecord(fields) && isOfShape(fields) ? (fields as B) : undefined;
    },
  };
}

function isRecord(raw: unknown): raw is Fields {
  return typeof raw === 'object' && raw !== null && !Array.isArray(raw);
}

function hasText(raw: Fields, ...names: string[]): boolean {
  return names.every((name) => isText(raw[name]));
}

function mayHaveText(raw: Fields, name: string): boolean {
  return raw[name] === undefined || isText(raw[name]);
}

function mayHaveTexts(raw: Fields, name: string): boolean {
  const { [name]: value = [] } = raw;
  return Array.isArray(value) && value.every(isText);
}

function mayHaveFlag(raw: Fields, name: string): boolean {
  return ['undefined', 'boolean'].includes(typeof raw[name]);
}

function mayCount(raw: Fields, name: string, { least, most }: { least: number; most: number }): boolean {
  const value = raw[name];
  return value === undefined || (Number.isInteger(value) && Number(value) >= least && Number(value) <= most);
}

function isText(value: unknown): value is string {
  return typeof value === 'string' && value.trim() !== '';
}

function isTime(value: unknown): boolean {
  return isText(value) && !Number.isNaN(Date.parse(value));
}

function isTextList(value: unknown): value is string[] {
  return Array.isArray(value) && value.length > 0 && value.every(isText);
}
