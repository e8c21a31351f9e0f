package temporalhbase;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.client.RegionLocator;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.filter.MultiRowRangeFilter;
import org.apache.hadoop.hbase.filter.MultiRowRangeFilter.RowRange;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Scans that read given rows. Gets would fill the block cache of a live server, and without the cache each get loads its block
 * again (HB162). For digests.rb.
 */
public final class KeyScans {
  private static final byte[] ZERO = {0};

  private KeyScans() {}

  /**
   * One scan for each region that has such rows, so that no other region is asked. A scan also finds its rows if the region has
   * split since it was located.
   *
   * @param keys in hex, with commas between them.
   */
  public static List<Scan> of(RegionLocator regions, String keys) throws IOException {
    TreeSet<byte[]> left = new TreeSet<>(Bytes.BYTES_COMPARATOR);
    for (String key : keys.split(",")) if (!key.isEmpty()) left.add(Bytes.fromHex(key));
    List<Scan> scans = new ArrayList<>();
    while (!left.isEmpty()) {
      byte[] endKey = Portable.getEndKey(regions.getRegionLocation(left.first()));
      List<RowRange> rows = new ArrayList<>();
      do {
        byte[] row = left.pollFirst();
        rows.add(new RowRange(row, true, toNextKey(row), false));
      } while (!left.isEmpty() && (endKey.length == 0 || Bytes.compareTo(left.first(), endKey) < 0));
      scans.add(toScan(rows));
    }
    return scans;
  }

  /** The smallest key after this one; empty if there is none. */
  private static byte[] toNextKey(byte[] row) {
    if (row.length < HConstants.MAX_ROW_LENGTH) return Bytes.add(row, ZERO);
    int length = row.length;
    while (length > 0 && row[length - 1] == (byte) 0xff) length--;
    byte[] next = Arrays.copyOf(row, length);
    if (length > 0) next[length - 1]++;
    return next;
  }

  private static Scan toScan(List<RowRange> rows) throws IOException {
    Scan scan = Portable.scan(rows.get(0).getStartRow(), rows.get(rows.size() - 1).getStopRow(), Integer.MAX_VALUE);
    scan.setCacheBlocks(false);
    scan.setCaching(rows.size() + 1);
    if (rows.size() > 1) scan.setFilter(new MultiRowRangeFilter(rows));
    return scan;
  }
}
