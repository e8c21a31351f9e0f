package temporalhbase;

import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.util.Progressable;

/** Digests one row by its columns. They are hashed into groups, so that the answer is small for a row of any width. For digests.rb. */
public final class ColumnDigests {
  private static final int GROUP_BITS = 10;

  private static final class Group {
    CellDigest digest;
    long newestTime;
  }

  private ColumnDigests() {}

  /** Closes the scanner. @return "group newestTime digest" for each group that has a cell, with spaces between them. */
  public static String read(ResultScanner scanner, DigestRules rules, Progressable progress) throws IOException {
    Map<Integer, Group> groups = new TreeMap<>();
    ExpiringCells expiring = rules.createExpiring();
    CellDigest naming = rules.createDigest();
    try (ResultScanner parts = scanner) {
      for (Result part = parts.next(); part != null; part = parts.next()) {
        for (Cell cell : part.rawCells()) {
          if (expiring.isLeftOut(cell)) continue;
          Group group = groups.computeIfAbsent(toGroup(naming.getFamily(cell), CellUtil.cloneQualifier(cell)), absent -> new Group());
          if (group.digest == null) group.digest = rules.createDigest();
          group.digest.add(cell);
          group.newestTime = Math.max(group.newestTime, cell.getTimestamp());
        }
        progress.progress();
      }
    }
    StringJoiner words = new StringJoiner(" ");
    for (Map.Entry<Integer, Group> entry : groups.entrySet()) {
      byte[] digest = Arrays.copyOf(entry.getValue().digest.take(), RowDigests.ROW_DIGEST_BYTES);
      words.add(entry.getKey() + " " + entry.getValue().newestTime + " " + Base64.getEncoder().withoutPadding().encodeToString(digest));
    }
    return words.toString();
  }

  private static int toGroup(byte[] family, byte[] qualifier) {
    return (Arrays.hashCode(family) * 0x01000193 + Arrays.hashCode(qualifier)) * 0x9e3779b9 >>> Integer.SIZE - GROUP_BITS;
  }
}
