// Who may touch a secret. The clusters file names variables and files of the worker, never values: three rooms read those, and
// tests beside them demand that no message has what was read.
import { listFiles, readText } from './files.mjs';

/** Reads a variable whose name someone else chose. */
const READS = /\benvironment\[/;
/** Hands all variables of the worker on. */
const HANDS_ON = /\bprocess\.env\b/;

const READERS = /^activities\/(?:ssh\/credentials|hbase\/ambari-key|alerts\/(?:deliver-alert|run-alert-command))\.ts$/;
const HANDS =
  /^(?:activities\/(?:hbase\/ambari-key|ssh\/connection-pool|steps\/alerts\/send-alert)|worker\/connect-worker)\.ts$/;

/** @returns {string[]} other files of the worker that do */
export const findLooseSecrets = () =>
  listFiles(['activities', 'worker', 'workflows'], /\.ts$/).filter((file) => {
    const text = readText(file);
    return (READS.test(text) && !READERS.test(file)) || (HANDS_ON.test(text) && !HANDS.test(file));
  });
