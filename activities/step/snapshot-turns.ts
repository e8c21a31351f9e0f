import { createTurns, type InTurn } from './turns.ts';

/**
 * Queues our snapshots in the worker, and sends them to the master one at a time (H91). A master takes only one
 * snapshot at a time. A snapshot that waits in the master locks its table, so that no region of that table can open
 * (HB237). That wait can be long: if a server stops, the running snapshot can hang for five minutes.
 */
export const inSnapshotTurn: InTurn = createTurns('another snapshot');
