const LISTED = /(?<=To accept the warnings: )"acceptWarnings": \[((?:"[\w.-]+",?)+)\]/g;
const NAMED = /(?<=\b(?:with|to) )"acceptWarnings"/g;

/**
 * Workers word their advice for the Web UI, where a request is JSON, and histories keep these words. In a terminal the
 * advice names the option instead.
 */
export function toOptionAdvice(text: string): string {
  return text
    .replace(LISTED, (_, codes: string) => `--accept-warnings ${codes.replaceAll('"', '')}`)
    .replace(NAMED, '--accept-warnings');
}
