// Checks which files may start a local process. Each must limit its time or stop it, and none may use a shell. Only one
// file may quote arguments for a remote shell.
import { listFiles, readText, SOURCE_FOLDERS } from './files.mjs';

const STARTERS = new Set([
  'activities/alerts/run-alert-command.ts',
  'sandbox/host/processes.ts',
  'sandbox/reaper.ts',
  'sandbox/host/run-program.ts',
  'worker/bundle-workflows.ts',
  'worker/start-replayer.ts',
]);
const QUOTING = /replaceAll\("'"/;
const SHELL = /\bshell: (?!false)|\bexec(?:Sync)?\b[^}]*\} from 'node:child_process'/;

/** @returns {string[]} */
export const findLooseProcesses = () =>
  listFiles(SOURCE_FOLDERS, /\.ts$/)
    .map((file) => ({ file, text: readText(file).replaceAll(/\/\*.*?\*\/|\/\/[^\n]*/gs, '') }))
    .flatMap(({ file, text }) => [
      ...(text.includes("'node:child_process'") ? findIn(file, text) : []),
      ...(QUOTING.test(text) && file !== 'workflows/contract/shell-words.ts' ? [`${file}: quotes by itself`] : []),
    ]);

const findIn = (file, text) => [
  ...(STARTERS.has(file) ? [] : [`${file}: starts a process`]),
  ...(SHELL.test(text) ? [`${file}: takes a shell`] : []),
];
