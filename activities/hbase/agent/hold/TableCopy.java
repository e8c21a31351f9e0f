package temporalhbase.hold;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import org.apache.hadoop.hbase.CellComparator;
import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.client.RegionInfo;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hbase.thirdparty.com.google.common.collect.Lists;

/** What the target's hbase:meta said about one table at one moment. It never changes. */
final class TableCopy {
  /** The row that says whether the table is enabled. */
  final Result state;
  /** One row for each region, in the order of hbase:meta. */
  final List<Result> regions = new ArrayList<>();
  private final Set<List<ByteBuffer>> borders = new HashSet<>();

  TableCopy(Result state, Iterable<Result> rows) {
    this.state = state;
    for (Result row : rows) {
      RegionInfo region = RegionInfo.parseFromOrNull(row.getValue(HConstants.CATALOG_FAMILY, HConstants.REGIONINFO_QUALIFIER));
      if (region == null) continue;
      regions.add(row);
      if (!region.isSplit()) borders.add(toBorders(region));
    }
  }

  boolean hasBordersOf(RegionInfo region) {
    return borders.contains(toBorders(region));
  }

  /** The rows that this scan of hbase:meta would find on the target. */
  List<Result> find(Scan scan, CellComparator comparator) {
    byte[] start = scan.getStartRow();
    if (scan.isReversed()) return Lists.reverse(regions.subList(0, countRowsBefore(start, scan.includeStartRow(), comparator)));
    int from = countRowsBefore(start, !scan.includeStartRow(), comparator);
    int to = scan.getStopRow().length == 0 ? regions.size() : countRowsBefore(scan.getStopRow(), scan.includeStopRow(), comparator);
    return regions.subList(from, Math.max(from, to));
  }

  /** A binary search, since a table can have many thousands of regions. */
  private int countRowsBefore(byte[] key, boolean countsEqual, CellComparator comparator) {
    int low = 0;
    for (int high = regions.size(); low < high;) {
      int middle = (low + high) >>> 1;
      int sign = comparator.compareRows(regions.get(middle).rawCells()[0], key, 0, key.length);
      if (sign < 0 || sign == 0 && countsEqual) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private static List<ByteBuffer> toBorders(RegionInfo region) {
    return Arrays.asList(ByteBuffer.wrap(region.getStartKey()), ByteBuffer.wrap(region.getEndKey()));
  }
}
