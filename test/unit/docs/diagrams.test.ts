import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** What a reader of HBase asks first is drawn. */
test.each([
  ['docs/internals/architecture.md', 'flowchart'],
  ['docs/migration.md', 'sequenceDiagram'],
  ['docs/backup.md', 'flowchart'],
  ['docs/point-in-time.md', 'sequenceDiagram'],
])('%s: has its diagram', (page, kind) => {
  const text = readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8');
  expect(text).toContain(`\`\`\`mermaid\n${kind}`);
});
