import { FAILURES } from '../../workflows/contract/failures.ts';

const HEAD = `# Troubleshooting, by failure code

<!-- Generated from workflows/contract/failures.ts by scripts/generate-docs.mjs. Do not edit. -->

Every failure has one of these codes. It begins the message on the command line, and is the \`type\` of the failure in Temporal's Web UI.
The message says what failed, where and why; this page says what to do. \`temporal-hbase status\` shows what a run waits for, and
\`temporal-hbase leaks\` what runs have left on the clusters. _Retried_ means that the step is tried again by itself, without limit; other failures are not.
`;

const ACTORS = {
  user: 'For the person who started the run',
  operator: 'For an operator of the clusters or of the worker',
  infra: 'Failures that heal when their cause is gone',
  maintainer: 'For the maintainers of this project',
};

export function formatTroubleshooting() {
  const groups = Map.groupBy(Object.entries(FAILURES), ([, { actor }]) => actor);
  const sections = Object.entries(ACTORS).map(([actor, heading]) => formatGroup(heading, groups.get(actor)));
  return [HEAD, formatSummary(), ...sections].join('\n');
}

function formatSummary() {
  const exits = Map.groupBy(Object.entries(FAILURES), ([, { exit }]) => exit);
  const rows = [...exits].toSorted(([a], [b]) => a - b).map(([exit, kinds]) => formatExit(exit, kinds));
  const head = ['## Exit codes of the command line', '', '| exit code | failure codes |', '| --- | --- |'];
  const fixed = ['| 0 | it went well |', '| 1 | the answer is no; `--help` of a command says what that means there |'];
  const last = '| 130, 143 | Ctrl-C or SIGTERM ended the command; a run that it started or watched continues |';
  return [...head, ...fixed, ...rows, last, ''].join('\n');
}

function formatExit(exit, kinds) {
  return `| ${exit} | ${kinds.map(([code]) => `\`${code}\``).join(', ')} |`;
}

function formatGroup(heading, failures) {
  const rows = failures.map(([code, { retry, hint }]) => `| \`${code}\`${retry ? ' (retried)' : ''} | ${hint} |`);
  return [`## ${heading}`, '', '| code | what to do |', '| --- | --- |', ...rows, ''].join('\n');
}
