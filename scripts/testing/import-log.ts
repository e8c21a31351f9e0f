/** `npm run verify -- --import`: takes the results that `.ci/run` has printed into the record. */
import { readFileSync, statSync } from 'node:fs';
import { z } from 'zod';
import { appendToJournal, parseResults, readResults, updateRecord, type Result } from './results.ts';
import { ROOT, SUITES, toKey, type TestFile } from './suites.ts';

/** `.ci/run` prints these lines. The service that keeps the log may put a time before each. */
const RESULT_LINE = /(?:^|\s)test-result (\{.*)/;

const hex = (digits: number): z.ZodString =>
  z.string().regex(new RegExp(`^[0-9a-f]{${digits}}$`), `expected ${digits} hexadecimal digits`);

const RESULT: z.ZodType<Result> = z.object({
  project: z.enum(SUITES.map(({ project }) => project)),
  path: z.string(),
  outcome: z.enum(['passed', 'failed']),
  commit: hex(10),
  tree: hex(12),
  pages: hex(12).optional(),
  at: z.iso.datetime(),
  tests: z.int().nonnegative(),
  seconds: z.number().nonnegative(),
  cpuSeconds: z.number().nonnegative().optional(),
});

/** Writes nothing if there is a problem. A file keeps its recorded result unless the log has a newer one. */
export function importLog(
  log: string,
  files: readonly TestFile[],
  root = ROOT,
): { problems: string[] } | { report: string[] } {
  if (!statSync(log, { throwIfNoEntry: false })?.isFile()) return { problems: [`--import: ${log} is not a file.`] };
  const lines = readFileSync(log, 'utf8')
    .split('\n')
    .flatMap((line, index) => {
      const json = RESULT_LINE.exec(line)?.[1];
      return json === undefined ? [] : [parseLine(json, `${log}:${index + 1}`)];
    });
  if (lines.length === 0)
    return { problems: [`--import: ${log} has no line "test-result {…}", which .ci/run prints.`] };
  const problems = lines.flatMap((line) => ('problems' in line ? line.problems : []));
  if (problems.length > 0) return { problems };

  const ofLog = parseResults(lines.map((line) => JSON.stringify(line)).join('\n'));
  const known = new Set(files.map(toKey));
  const before = readResults(root);
  const existing = [...ofLog.values()].filter((result) => known.has(toKey(result)));
  const newer = existing.filter((result) => result.at > (before.get(toKey(result))?.at ?? ''));
  appendToJournal(newer, root);
  updateRecord(files, root);
  const failed = newer.filter(({ outcome }) => outcome === 'failed');
  return {
    report: [
      `Imported: ${newer.length - failed.length} passed, ${failed.length} failed. ` +
        `Left out: ${existing.length - newer.length} not newer than the record, ` +
        `${ofLog.size - existing.length} of files that do not exist here.`,
      ...failed.map((result) => `FAILED ${toKey(result)} on ${result.commit}`),
    ],
  };
}

function parseLine(json: string, place: string): Result | { problems: string[] } {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch (error) {
    return { problems: [`${place}: the result is not JSON: ${(error as Error).message}`] };
  }
  const { data, error } = RESULT.safeParse(value, { reportInput: true });
  if (error === undefined) return data;
  return {
    problems: error.issues.map(
      ({ path, input, message }) => `${place}: ${path.join('.')} is ${JSON.stringify(input) ?? 'missing'}: ${message}`,
    ),
  };
}
