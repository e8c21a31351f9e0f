package temporalhbase;

import java.util.ArrayList;
import java.util.List;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Leaves out the cells that are about to expire. A time range of the scan would also leave out the largest timestamp (HB271). With
 * MIN_VERSIONS, the newest versions of a column never expire, and are compared at any age.
 */
final class ExpiringCells {
  private final List<Rule> rules = new ArrayList<>();
  private Cell before;
  private int version;

  private static final class Rule {
    private byte[] family;
    private long beforeMs;
    private int minVersions;
  }

  /** @param told "family beforeMs minVersions" for each family with a TTL, whose name is in hex. */
  ExpiringCells(String[] told) {
    for (String line : told) {
      String[] words = line.split(" ");
      Rule rule = new Rule();
      rule.family = RangeDigests.toBytes(words[0]);
      rule.beforeMs = Long.parseLong(words[1]);
      rule.minVersions = Integer.parseInt(words[2]);
      rules.add(rule);
    }
  }

  /** It has to be asked about every cell, in the order of the scan. */
  boolean isLeftOut(Cell cell) {
    for (Rule rule : rules) {
      if (!CellUtil.matchingFamily(cell, rule.family)) continue;
      boolean isKept = rule.minVersions > 0 && countVersion(cell) <= rule.minVersions;
      return !isKept && cell.getTimestamp() < rule.beforeMs;
    }
    return false;
  }

  private int countVersion(Cell cell) {
    boolean isSameColumn = before != null && CellUtil.matchingColumn(before, cell) && Bytes.equals(before.getRowArray(),
        before.getRowOffset(), before.getRowLength(), cell.getRowArray(), cell.getRowOffset(), cell.getRowLength());
    before = cell;
    return version = isSameColumn ? version + 1 : 1;
  }
}
