import { METRICS } from '../../workflows/contract/metrics.ts';

export function formatMetrics(): string {
  const rows = Object.values(METRICS).map(
    ({ name, labels, about }) => `| \`${name}\` | ${labels.map((label) => `\`${label}\``).join(', ')} | ${about} |`,
  );
  return ['| metric | labels | is |', '| --- | --- | --- |', ...rows].join('\n');
}
