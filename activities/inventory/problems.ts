import type { z } from 'zod';
import type { Problem } from '../../workflows/contract/failures.ts';
import { toPath, toProblem, toProblems, type Written } from '../../workflows/contract/requests/problems.ts';
import type { YamlSource } from './source.ts';

/** Every issue with its place in the file, from the first line to the last. */
export function toFileProblems(
  issues: readonly z.core.$ZodIssue[],
  { source, ...rules }: { source: YamlSource } & Pick<Written, 'schema' | 'secretFix'>,
): Problem[] {
  return toProblems(issues, { ...rules, ...inFile(source) }).toSorted((a, b) => lineOf(a) - lineOf(b));
}

/** A problem of one value, found by us rather than by the schema. */
export function toFileProblem(
  path: readonly PropertyKey[],
  { message, source }: { message: string; source: YamlSource },
): Problem {
  return toProblem(path, { message, ...inFile(source) });
}

function inFile(source: YamlSource): Pick<Written, 'input' | 'toField'> {
  return {
    input: source.value,
    toField: (path, part) => {
      const place = part === 'key' ? source.locateKey(path) : source.locate(path);
      return path.length === 0 ? place : `${place}: ${toPath(path)}`;
    },
  };
}

function lineOf({ field }: Problem): number {
  return Number(/:(\d+):\d+/.exec(field)?.[1]);
}
