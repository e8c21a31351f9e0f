// The rules of CONTRIBUTING.md that no stock tool checks. Prints every violation, and fails if there is one.
import { findSleeps, findToothless } from './checks/asserts.mjs';
import { findCircles, readImports } from './checks/imports.mjs';
import { findImportsUpward } from './checks/layers.mjs';
import { findLooseProcesses } from './checks/processes.mjs';
import { findCrossings } from './checks/products.mjs';
import { findUnresolved } from './checks/references.mjs';
import { findLooseSecrets } from './checks/secrets.mjs';
import { findHelpers, findLentSteps } from './checks/steps.mjs';

const imports = readImports();
const violations = Object.entries({
  'files in steps/ that are not a step (steps.mjs)': findHelpers(),
  'imports between steps (steps.mjs)': findLentSteps(imports),
  'imports of a higher layer (layers.mjs)': findImportsUpward(imports),
  'imports between products (products.mjs)': findCrossings(imports),
  'circles of imports (imports.mjs)': findCircles(imports).map((files) => files.join(', ')),
  'files that start a process or quote for a shell (processes.mjs)': findLooseProcesses(),
  'files that touch secrets (secrets.mjs)': findLooseSecrets(),
  'tests that expect nothing (asserts.mjs)': findToothless(),
  'tests that sleep (asserts.mjs)': findSleeps(),
  'unresolved references (references.mjs)': findUnresolved().unresolved,
}).filter(([, found]) => found.length > 0);

for (const [rule, found] of violations) console.log(`${rule}:\n${found.map((line) => `  ${line}`).join('\n')}`);
process.exitCode = violations.length === 0 ? 0 : 1;
