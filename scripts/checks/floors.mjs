// The rooms of the house from the ground up, as CONTRIBUTING tells them; an import points down or stays.
import { dirname } from 'node:path';

/** What all products build on, then each product by itself: these never meet (products.mjs). */
const NEUTRAL = ['alerts', 'step', 'names', 'facts', 'replication', 'fences', 'copying', 'restoring', 'comparing'];
const MIGRATION = ['preflight', 'planning', 'proof-window', 'fencing', 'draining', 'compare', 'run-watch'];
const BACKUP = [
  'catalogue',
  'compare',
  'retention',
  'wals',
  'exports',
  'roots',
  'preflight',
  'audit',
  'copies',
  'alerts',
];

const FLOW = [
  'flow',
  'flow/migration',
  'flow/backup',
  'flow/table-copy',
  'migration',
  'backup',
  'local-snapshots',
  'table-copy',
  'root-copy',
];

/** The folder itself knows neither product; `both` names them together. */
const CONTRACT = [
  'requests',
  'comparing',
  'migration/requests',
  'migration',
  'backup/records',
  'backup/requests',
  'backup',
  'local-snapshots/requests',
  'local-snapshots',
  'table-copy/requests',
  'table-copy',
  'root-copy/requests',
  'root-copy',
  'both',
];

const SANDBOX = ['host', 'storage', 'kerberos', 'hbase', 'temporal', 'ssh', 'writer'];
const CLIENT = [
  'temporal',
  'terminal',
  'render',
  'render/migration',
  'render/backup',
  'runs',
  'migration',
  'backup/schedules',
  'backup',
  'local-snapshots',
  'demo',
  'demo/migration',
  'demo/backup',
  'demo/ways',
  'commands/migration',
  'commands/backup',
  'commands/local-snapshots',
  'commands/table-copy',
  'commands/root-copy',
  'commands',
];

const FLOORS = [
  'workflows/contract',
  ...CONTRACT.map((name) => `workflows/contract/${name}`),
  'activities',
  ...FLOW.map((name) => `workflows/${name}`),
  'workflows',
  'activities/inventory',
  'activities/ssh',
  'activities/hbase',
  'activities/jobs',
  'activities/copiers',
  'activities/run-record',
  ...NEUTRAL.map((name) => `activities/${name}`),
  ...MIGRATION.map((name) => `activities/migration/${name}`),
  ...BACKUP.map((name) => `activities/backup/${name}`),
  'activities/local-snapshots',
  'activities/table-copy',
  'activities/root-copy',
  'activities/settling',
  'activities/steps',
  'worker',
  ...SANDBOX.map((name) => `sandbox/${name}`),
  'sandbox',
  ...CLIENT.map((name) => `client/${name}`),
  'client',
];

/** Steps never import each other (steps.mjs), so their folders are one room. */
const STEPS = 'activities/steps';

/** @returns {string} the room of a file: its folder */
export const toRoom = (file) => (file.startsWith(`${STEPS}/`) ? STEPS : dirname(file));

/** @returns {string[]} pairs of rooms, each told once */
export function findArrowsUp(graph) {
  const arrows = [...graph].flatMap(([file, imported]) => imported.map((other) => [toRoom(file), toRoom(other)]));
  const up = arrows.filter(([from, to]) => from !== to && !isBelow(to, from)).map(([from, to]) => `${from} -> ${to}`);
  return [...new Set(up)];
}

/** A room that no one has given a floor is below nothing: it shows as an arrow. */
const isBelow = (room, other) => FLOORS.includes(room) && FLOORS.indexOf(room) < FLOORS.indexOf(other);
