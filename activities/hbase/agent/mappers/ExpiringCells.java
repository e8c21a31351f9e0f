package temporalhbase;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;

/** In a family with TTL and MIN_VERSIONS, the newest versions of a column never expire, and are compared at any age. */
final class ExpiringCells {
  private final List<Rule> rules = new ArrayList<>();
  private Cell before;
  private int version;

  private static final class Rule {
    private byte[] family;
    private long beforeMs;
    private int minVersions;
  }

  /** @param told "family beforeMs minVersions" for each such family, whose name is in hex. */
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
    if (rules.isEmpty()) return false;
    boolean isSameColumn = before != null && Arrays.equals(CellUtil.cloneRow(before), CellUtil.cloneRow(cell))
        && CellUtil.matchingColumn(before, cell);
    version = isSameColumn ? version + 1 : 1;
    before = cell;
    for (Rule rule : rules)
      if (CellUtil.matchingFamily(cell, rule.family)) return version > rule.minVersions && cell.getTimestamp() < rule.beforeMs;
    return false;
  }
}
