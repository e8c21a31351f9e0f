import { z } from 'zod';
import type { Problem } from '../../failures.ts';
import { oneOf, wholeNumber } from '../../requests/fields.ts';

/**
 * The column family settings that change how cells are stored, but not the cells. The names are those of the HBase
 * shell.
 */
export const storageSchema = z.strictObject(
  {
    COMPRESSION: oneOf(['NONE', 'GZ', 'SNAPPY', 'LZ4', 'LZO', 'ZSTD', 'BZIP2', 'LZMA', 'BROTLI'])
      .optional()
      .describe('Codec of the store files.'),
    DATA_BLOCK_ENCODING: oneOf(['NONE', 'PREFIX', 'DIFF', 'FAST_DIFF', 'ROW_INDEX_V1'])
      .optional()
      .describe('How the keys in a block are encoded.'),
    BLOOMFILTER: oneOf(['NONE', 'ROW', 'ROWCOL']).optional().describe('What the bloom filter of a store file holds.'),
    STORAGE_POLICY: oneOf(['HOT', 'WARM', 'COLD', 'ONE_SSD', 'ALL_SSD'])
      .optional()
      .describe('The kind of disks on which HDFS keeps the store files.'),
    // The HBase master refuses a table whose block size is outside this range (`TableDescriptorChecker`).
    BLOCKSIZE: wholeNumber({ least: 1_024, most: 16 * 2 ** 20 })
      .optional()
      .describe('Bytes of a block.'),
  },
  { error: 'must be a group such as {"COMPRESSION": "ZSTD"}' },
);

export type StorageSettings = z.output<typeof storageSchema>;

const SEEN_BY_READERS = ['VERSIONS', 'MIN_VERSIONS', 'TTL', 'KEEP_DELETED_CELLS', 'NEW_VERSION_BEHAVIOR'];

export function findVisibleSettings({ storage }: { storage?: unknown }): Problem[] {
  const names = typeof storage === 'object' && storage !== null ? Object.keys(storage) : [];
  return names
    .filter((name) => SEEN_BY_READERS.includes(name))
    .map((name) => ({
      field: `storage.${name}`,
      message: `${name} changes which cells a reader sees, so the copy could not be proven equal; alter the source before the run, or the target after it`,
    }));
}
