package temporalhbase.copier;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.Checksum;

import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.util.DataChecksum;

/**
 * Checks the checksums of an HFile's blocks while its bytes pass. They cover each block as it is stored, so this needs neither
 * the codec nor the key of the family (HB274).
 */
final class BlockChecks {
  private static final int HEADER_BYTES = 33;
  private static final int SUM_BYTES = 4;
  private static final byte[] TRAILER_MAGIC = Bytes.toBytes("TRABLK\"$");
  /** The last four bytes of a file of HBase 0.92, whose blocks have no checksums. */
  private static final int VERSION_WITHOUT_SUMS = 2;

  /** By the type in a block's header. Type 0 has no checksums. */
  private final Checksum[] checksums = {
    null, DataChecksum.newDataChecksum(DataChecksum.Type.CRC32, 1), DataChecksum.newDataChecksum(DataChecksum.Type.CRC32C, 1)
  };
  private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
  private long bytes;
  private int lastFour;
  private long blockAt;
  private boolean isInTrailer;
  private String flaw;

  private Checksum checksum;
  private int chunkBytes;
  private int chunkLeft;
  private int dataLeft;
  /** The checksums that were computed for the present block. The stored ones follow its data. */
  private ByteBuffer sums = ByteBuffer.allocate(0);
  private int sumsLeft;

  void update(byte[] read, int count) {
    for (int at = Math.max(0, count - 4); at < count; at++) lastFour = lastFour << 8 | read[at] & 0xff;
    for (int at = 0; at < count && flaw == null && !isInTrailer;) {
      if (dataLeft > 0) at += takeData(read, at, count - at);
      else if (sumsLeft > 0) takeSumByte(read[at++]);
      else if (!header.put(read[at++]).hasRemaining()) beginBlock(bytes + at - HEADER_BYTES);
    }
    bytes += count;
  }

  /** Call it after the last byte. @return null if the file is sound. */
  String findFlaw() {
    if (bytes == 0 || lastFour == VERSION_WITHOUT_SUMS && !isInTrailer) return null;
    if (flaw != null) return flaw;
    int major = lastFour & 0xffffff;
    long trailerBytes = major == 2 ? 212 : major == 3 ? 4096 : -1;
    return isInTrailer && bytes - blockAt == trailerBytes ? null : "does not end with the trailer of a store file";
  }

  private void beginBlock(long at) {
    blockAt = at;
    isInTrailer = Arrays.equals(Bytes.head(header.array(), TRAILER_MAGIC.length), TRAILER_MAGIC);
    if (isInTrailer) return;
    long blockBytes = HEADER_BYTES + (long) header.getInt(8);
    int type = header.get(24);
    chunkBytes = header.getInt(25);
    int dataBytes = header.getInt(29);
    boolean isKnown = type >= 0 && type < checksums.length && chunkBytes >= HEADER_BYTES && dataBytes >= HEADER_BYTES;
    if (!isKnown || blockBytes - dataBytes != SUM_BYTES * ((dataBytes - 1L) / chunkBytes + 1)) {
      flaw = "has a damaged block at byte " + blockAt;
      return;
    }
    checksum = checksums[type];
    chunkLeft = chunkBytes;
    dataLeft = dataBytes;
    sumsLeft = (int) (blockBytes - dataBytes);
    sums = ByteBuffer.allocate(sumsLeft);
    takeData(header.array(), 0, HEADER_BYTES);
    header.clear();
  }

  /** @return how many bytes it has taken, which is at most the rest of a chunk. */
  private int takeData(byte[] read, int at, int most) {
    int count = Math.min(most, Math.min(dataLeft, chunkLeft));
    dataLeft -= count;
    chunkLeft -= count;
    if (checksum != null) checksum.update(read, at, count);
    if (chunkLeft > 0 && dataLeft > 0) return count;
    chunkLeft = chunkBytes;
    if (checksum == null) return count;
    sums.putInt((int) checksum.getValue());
    checksum.reset();
    return count;
  }

  private void takeSumByte(byte stored) {
    if (checksum != null && sums.get(sums.capacity() - sumsLeft) != stored) flaw = "has a damaged block at byte " + blockAt;
    sumsLeft -= 1;
  }
}
