import { readFileSync } from 'node:fs';

const read = () => JSON.parse(readFileSync(new URL('../../docs/evidence.json', import.meta.url), 'utf8'));

export function formatDemoFigures() {
  const { demo } = read();
  if (demo === undefined) return 'No run of the demo is recorded.';
  const seconds = demo.writePauseMs.map((ms) => `${(ms / 1000).toFixed(1)} s`).join(', ');
  return (
    `The demo of ${demo.at} on ${demo.cores} cores: ${demo.acknowledgedWrites} acknowledged writes, ${demo.lostWrites} lost, ` +
    `${demo.resurrectedCells} deleted cells came back, ${demo.verifiedCells} cells compared, ${demo.workerKills} worker ` +
    `killed on purpose, ${demo.leaks.length} things left behind. Writes paused for ${seconds}, one figure per table.`
  );
}

export function formatDemo() {
  const { terminal } = read();
  return ['```text', ...(terminal ?? ['No run of the demo is recorded.']), '```'].join('\n');
}
