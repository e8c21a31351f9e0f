import { z } from 'zod';

/**
 * Building blocks for the schemas of files in a backup root. The schemas allow unknown fields, so a field that a newer
 * release added is preserved and counts for the digest. A file with a newer `formatVersion` counts as damaged. That
 * stops all expiry in the root, since the unreadable file might say that a backup must be kept.
 */
export const formatVersion = z.literal(1);
/** An ISO 8601 time. */
export const time = z.iso.datetime({ offset: true });
export const ms = z.number();
/** Bytes, files, rows: never negative. */
export const size = z.int().nonnegative();
export const names = z.array(z.string());
export const texts = z.record(z.string(), z.string());

/** The type of a loose object, without the index signature for unknown fields. */
export type KnownFields<T> = T extends unknown[]
  ? { [At in keyof T]: KnownFields<T[At]> }
  : T extends object
    ? { [K in keyof T as string extends K ? (unknown extends T[K] ? never : K) : K]: KnownFields<T[K]> }
    : T;
