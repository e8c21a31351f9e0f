import { readFileSync } from 'node:fs';
import type { Type } from 'typescript/sync';
import { findProperty, listNodes, selectCallsOf } from './nodes.ts';
import type { Sources } from './sources.ts';

/** These share the type of a blocker's code, but they are only events of a watch, and no run waits for them. */
const NO_BLOCKERS = new Set([
  'disk-hold',
  'disk-limit',
  'disk-warning',
  'looked',
  'metrics-unreadable',
  'peer-lags',
  'plan-notice',
  'ships-in',
  'table-rewritten',
  'unlogged-writes',
]);

/** A blocker's code is a plain string in its type, so this lists each code that a call of `block` can pass. */
export function listBlockerCodes(sources: Sources): string[] {
  const { checker, program } = sources.project;
  const passed = program
    .getSourceFileNames()
    // Fetching a syntax tree from the compiler takes much longer than reading the file.
    .filter((file) => sources.isIn('workflows', file) && readFileSync(file, 'utf8').includes('.block('))
    .flatMap((file) => selectCallsOf('block', listNodes(program.getSourceFile(file))))
    .flatMap((call) => findProperty(call.arguments[0], 'code') ?? [])
    .map((code) => checker.getTypeAtLocation(code));
  // The troubles of a redirect become blockers without a call of `block`.
  const troubles = sources.findExport('workflows/contract/migration/hold.ts', 'RedirectTroubleCode');
  return [...passed, checker.getDeclaredTypeOfSymbol(troubles)]
    .flatMap(listLiterals)
    .filter((code) => !NO_BLOCKERS.has(code));
}

function listLiterals(type: Type | undefined): string[] {
  if (type?.isUnionType()) return type.getTypes().flatMap(listLiterals);
  return type?.isStringLiteralType() ? [type.value] : [];
}
