package temporalhbase.proof;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.util.Bytes;
import temporalhbase.CellDigest;

/**
 * Sums the digests of one table's cells, modulo 2^128. A sum does not depend on the order of the cells, so two clusters that
 * have logged the same cells have the same sums (H67).
 */
public final class CellSums {
  private final CellDigest digest = new CellDigest(true);
  private final byte[] salt;
  private final byte[][] leftOut;
  /** If it is not null, only the cells of these seconds count, and each row has a sum. Otherwise each second has one. */
  private Set<Long> seconds;
  /** If it is not null, each cell has a sum in place of each row. */
  private CellDigest cellKeys;
  private Map<Object, Sum> sums = new HashMap<>();

  private static final class Sum {
    private long cells;
    private long high;
    private long low;

    private void add(byte[] sha) {
      long before = low;
      low += Bytes.toLong(sha, 8);
      high += Bytes.toLong(sha, 0) + (Long.compareUnsigned(low, before) < 0 ? 1 : 0);
      cells += 1;
    }
  }

  /** @param leftOut families that are not replicated. */
  public CellSums(String salt, String[] leftOut) throws IOException {
    this.salt = Bytes.toBytes(salt);
    this.leftOut = Bytes.toByteArrays(leftOut);
  }

  /** @param wanted seconds of timestamps, with commas between them. */
  public void sumByRow(String wanted) {
    seconds = new HashSet<>();
    for (String second : wanted.split(",")) seconds.add(Long.parseLong(second));
  }

  /** Call it after {@link #sumByRow}. */
  public void sumByCell() throws IOException {
    cellKeys = new CellDigest(false);
  }

  boolean isWanted(Cell cell) {
    for (byte[] family : leftOut) if (CellUtil.matchingFamily(cell, family)) return false;
    return seconds == null || seconds.contains(toSecond(cell));
  }

  /** @return a number that only the salt and the cell decide. */
  long add(Cell cell) {
    digest.addBytes(salt);
    digest.add(cell);
    byte[] sha = digest.take();
    Object key = seconds == null ? (Object) toSecond(cell) : cellKeys != null ? toKey(cell, cellKeys) : ByteBuffer.wrap(CellUtil.cloneRow(cell));
    sums.computeIfAbsent(key, unused -> new Sum()).add(sha);
    return Bytes.toLong(sha, 16);
  }

  int size() {
    return sums.size();
  }

  /** A JSON array of [second or row or cell, cells, sum]. The next sums begin at zero. */
  String take() {
    StringJoiner told = new StringJoiner(",", "[", "]");
    for (Map.Entry<Object, Sum> each : sums.entrySet()) {
      Object key = each.getKey() instanceof ByteBuffer ? Bytes.toHex(((ByteBuffer) each.getKey()).array()) : each.getKey();
      Sum sum = each.getValue();
      String hex = Bytes.toHex(Bytes.add(Bytes.toBytes(sum.high), Bytes.toBytes(sum.low)));
      told.add("[\"" + key + "\"," + sum.cells + ",\"" + hex + "\"]");
    }
    sums = new HashMap<>();
    return told.toString();
  }

  /** Names a cell on either cluster. */
  static String toKey(Cell cell, CellDigest digest) {
    digest.add(cell);
    return Bytes.toHex(digest.take(), 0, 12);
  }

  static long toSecond(Cell cell) {
    return cell.getTimestamp() / 1000;
  }
}
