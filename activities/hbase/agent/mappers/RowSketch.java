package temporalhbase;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/**
 * An invertible Bloom lookup table of rows (Goodrich and Mitzenmacher, 2011). Each row is XORed into one slot of each part, so the
 * rows that two sides have in common cancel out. row-sketch.ts reads the keys of the others, and describes the format.
 */
public final class RowSketch {
  private static final int PARTS = 4;
  private static final int MAX_SLOTS = 16_384;
  /** Fewer slots would often fail to separate even a few rows. */
  private static final int FEWEST_SLOTS = 32;
  /** About one row in a hundred may differ. With more, a scan of the range costs less than reading them by their keys. */
  private static final int ROWS_PER_SLOT = 200;
  /** The agent reads files of 16 MB at most, and keys may be long. */
  private static final int MAX_BYTES = 6 << 20;
  private static final int DIGEST_BYTES = 16;

  private byte[][][] parts = new byte[PARTS][MAX_SLOTS][0];
  private long bytes;
  private long rows;

  /** @param digest of the row's cells, which contain its key. */
  public void add(byte[] key, byte[] digest) {
    ByteBuffer entry = ByteBuffer.allocate(Integer.BYTES + DIGEST_BYTES + Short.BYTES + key.length);
    entry.putInt(0).put(digest, 0, DIGEST_BYTES).putShort((short) key.length).put(key);
    entry.putInt(0, toChecksum(entry.array()));
    for (int part = 0; part < PARTS; part++) xor(parts[part], entry.getInt(Integer.BYTES * (1 + part)), entry.array());
    rows += 1;
    while (bytes > MAX_BYTES) fold();
  }

  String tell() {
    return foldTo(Math.max(FEWEST_SLOTS, rows / ROWS_PER_SLOT * 2));
  }

  /** The sketch with at most so many slots in each part. It can be asked again for fewer. */
  public String foldTo(long slots) {
    while (parts[0].length > slots) fold();
    ByteBuffer all = ByteBuffer.allocate((int) bytes + PARTS * parts[0].length * Short.BYTES);
    for (byte[][] part : parts) for (byte[] slot : part) all.putShort((short) slot.length).put(slot);
    return Base64.getEncoder().encodeToString(all.array());
  }

  /** The result is the sketch that half as many slots would have given. */
  private void fold() {
    byte[][][] larger = parts;
    parts = new byte[PARTS][larger[0].length / 2][0];
    bytes = 0;
    for (int part = 0; part < PARTS; part++) for (int at = 0; at < larger[part].length; at++) xor(parts[part], at, larger[part][at]);
  }

  private void xor(byte[][] part, int hash, byte[] entry) {
    int at = hash & (part.length - 1);
    if (part[at].length < entry.length) {
      bytes += entry.length - part[at].length;
      part[at] = Arrays.copyOf(part[at], entry.length);
    }
    byte[] slot = part[at];
    for (int index = 0; index < entry.length; index++) slot[index] ^= entry[index];
  }

  /** FNV-1a of all that follows the checksum. A CRC would also fit the XOR of three rows. */
  private static int toChecksum(byte[] entry) {
    int hash = 0x811c9dc5;
    for (int at = Integer.BYTES; at < entry.length; at++) hash = (hash ^ (entry[at] & 0xff)) * 0x01000193;
    return hash;
  }
}
