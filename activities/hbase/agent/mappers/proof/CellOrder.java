package temporalhbase.proof;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.KeyValue;
import temporalhbase.Portable;

/**
 * Tells which cells of one WAL group are order-independent: the result of such cells is the same in whichever order, and however often, a
 * server applies them (H67). It has to be shown all cells of its tables, in the order of the WALs.
 */
public final class CellOrder {
  private static final int ENTRY_BYTES = 2 * Long.BYTES;

  private final long windowMs;
  /** For so long a cell may still tie with one that another server, or a WAL that was not read, has logged before. */
  private final long seamMs;
  private long highestMs;
  private long seamUntilMs;
  /** By a hash of the region. */
  private final Map<Long, Long> openedUntilMs = new HashMap<>();
  /** The newest timestamp by a hash of the column, or of the family for its delete. Two generations cover two windows. */
  private Map<Long, Long> recent = new HashMap<>();
  private Map<Long, Long> older = new HashMap<>();
  private long generationMs;

  /**
   * @param skewMs how far the clocks of the cluster's servers differ.
   * @param startedMs when this WAL began.
   * @param tail what {@link #tellTail} has answered for the WAL before this one; null if that WAL was not read.
   */
  public CellOrder(long windowMs, long skewMs, long startedMs, String tail) {
    this.windowMs = windowMs;
    seamMs = 2 * windowMs + skewMs;
    highestMs = startedMs;
    seamUntilMs = startedMs + seamMs;
    if (tail != null) readTail(ByteBuffer.wrap(Base64.getDecoder().decode(tail)));
    generationMs = highestMs;
  }

  /** To be called for each entry, before its cells. The highest time counts, since a clock may be set back. */
  public void beginEntry(long writtenMs) {
    highestMs = Math.max(highestMs, writtenMs);
    if (highestMs - generationMs <= 2 * windowMs) return;
    older = recent;
    recent = new HashMap<>();
    generationMs = highestMs;
  }

  public void openRegion(byte[] region) {
    openedUntilMs.put(hash(1, region, 0, region.length), highestMs + seamMs);
  }

  public boolean isOrderIndependent(byte[] region, Cell cell) {
    long ofRegion = hash(1, region, 0, region.length);
    long timeMs = cell.getTimestamp();
    if (timeMs < highestMs - windowMs || timeMs > highestMs + windowMs) return false;
    byte type = Portable.toKeyValue(cell).getTypeByte();
    boolean isOfFamily = type == KeyValue.Type.DeleteFamily.getCode() || type == KeyValue.Type.DeleteFamilyVersion.getCode();
    long row = hash(ofRegion, cell.getRowArray(), cell.getRowOffset(), cell.getRowLength());
    long family = hash(row, cell.getFamilyArray(), cell.getFamilyOffset(), cell.getFamilyLength());
    long column = isOfFamily ? family : hash(family, cell.getQualifierArray(), cell.getQualifierOffset(), cell.getQualifierLength());
    boolean isNewest = timeMs > getNewestMs(column) && timeMs > getNewestMs(family);
    recent.merge(column, timeMs, Math::max);
    // The delete of one version uncovers an older one, unless that side has flushed or compacted it away.
    boolean isOfVersion = type == KeyValue.Type.Delete.getCode() || type == KeyValue.Type.DeleteFamilyVersion.getCode();
    boolean isAtSeam = highestMs <= seamUntilMs || highestMs <= openedUntilMs.getOrDefault(ofRegion, -1L);
    return isNewest && !isOfVersion && !isAtSeam;
  }

  /** What the next WAL of the group has to know, in base64. It has hashes and times, and no key. */
  public String tellTail() {
    Map<Long, Long> newest = new HashMap<>(older);
    recent.forEach((column, timeMs) -> newest.merge(column, timeMs, Math::max));
    newest.values().removeIf(timeMs -> timeMs < highestMs - windowMs);
    openedUntilMs.values().removeIf(untilMs -> untilMs < highestMs);
    ByteBuffer tail = ByteBuffer.allocate(ENTRY_BYTES * (1 + openedUntilMs.size() + newest.size()) + Integer.BYTES);
    tail.putLong(highestMs).putLong(seamUntilMs).putInt(openedUntilMs.size());
    openedUntilMs.forEach((region, untilMs) -> tail.putLong(region).putLong(untilMs));
    newest.forEach((column, timeMs) -> tail.putLong(column).putLong(timeMs));
    return Base64.getEncoder().encodeToString(tail.array());
  }

  private void readTail(ByteBuffer tail) {
    highestMs = Math.max(highestMs, tail.getLong());
    seamUntilMs = tail.getLong();
    for (int regions = tail.getInt(); regions > 0; regions--) openedUntilMs.put(tail.getLong(), tail.getLong());
    while (tail.hasRemaining()) recent.put(tail.getLong(), tail.getLong());
  }

  private long getNewestMs(long key) {
    return Math.max(recent.getOrDefault(key, -1L), older.getOrDefault(key, -1L));
  }

  /** FNV-1a. Two columns with the same hash only cost the reading of a row. */
  private static long hash(long seed, byte[] bytes, int offset, int length) {
    for (int at = 0; at < length; at++) seed = (seed ^ bytes[offset + at]) * 0x100000001b3L;
    return seed * 31 + length;
  }
}
