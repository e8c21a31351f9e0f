/** Divides the files of a run among the threads or mappers that copy them. Pure. */
import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';

/** To open, create and close a file takes about as long as to copy this much. */
const BYTES_OF_OPENING = 256 * 1024;
/** A part is the unit of progress, and of the work that a crash wastes. */
const PART = { forEachLane: 25, leastWeight: 16 * 1024 ** 2, mostWeight: 4 * 1024 ** 3, mostFiles: 1_000 };

export function weigh(files: readonly BackedUpFile[]): number {
  return sumBytes(files) + files.length * BYTES_OF_OPENING;
}

export function sumBytes(files: readonly { bytes: number }[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** The largest files come first, since one that started last would run alone at the end. */
export function toParts(files: readonly BackedUpFile[], lanes: number): BackedUpFile[][] {
  const share = weigh(files) / (lanes * PART.forEachLane);
  const maxWeight = Math.min(PART.mostWeight, Math.max(PART.leastWeight, share));
  const parts: BackedUpFile[][] = [];
  let room = 0;
  for (const file of files.toSorted((a, b) => b.bytes - a.bytes)) {
    const last = parts.at(-1);
    if (last === undefined || last.length === PART.mostFiles || room < weigh([file])) {
      parts.push([file]);
      room = maxWeight;
    } else last.push(file);
    room -= weigh([file]);
  }
  return parts;
}

/** Gives each part to the lane that has the least work so far. No lane is empty. */
export function dealParts(parts: readonly BackedUpFile[][], lanes: number): BackedUpFile[][][] {
  const hands = parts.slice(0, lanes).map((part) => ({ parts: [part], weight: weigh(part) }));
  for (const part of parts.slice(lanes)) {
    const lightest = hands.reduce((least, hand) => (hand.weight < least.weight ? hand : least));
    lightest.parts.push(part);
    lightest.weight += weigh(part);
  }
  return hands.map((hand) => hand.parts);
}
