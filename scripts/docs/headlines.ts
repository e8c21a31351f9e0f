/** The figures that README repeats from docs/sizing.md. */

const HEADLINES: readonly { figure: RegExp; format: (found: string) => string }[] = [
  {
    figure: /\*\*(\w+ tables of \d+ regions)\*\* with one family cut over/,
    format: (wave) =>
      `On two cores, ${wave.toLowerCase()} under a writer are at the limit of the default \`maxWritePause\`.\n` +
      '  [The forecast](docs/sizing.md#the-forecast) can be too low in `plan` and at the gate, above all if the load has grown since the start.',
  },
  {
    figure: /([\d,]+ to [\d,]+) writes a second were proven/,
    format: (writes) =>
      'The gateways prove all writes of a cluster, however many servers it has: ' +
      `one does [${writes} a second](docs/sizing.md#busy-tables) on two shared cores.`,
  },
];

/** @throws if the page does not have one of the figures. */
export function formatHeadlines(sizing: string): string {
  const text = sizing.replaceAll(/\s+/g, ' ');
  return HEADLINES.map(({ figure, format }) => {
    const found = figure.exec(text)?.[1];
    if (found === undefined) throw new Error(`README repeats a figure that docs/sizing.md does not have: ${figure}`);
    return `- ${format(found)}`;
  }).join('\n');
}
