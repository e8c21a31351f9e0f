package temporalhbase;

import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.util.Progressable;

/** Digests the rows of a scan, all together or each by itself. For digests.rb and snapshot_readings.rb. */
public final class RowDigests {
  private static final int LOOK_PARTS = 1000;
  /** Two rows are only ever compared with each other, so half of a digest is enough. */
  static final int ROW_DIGEST_BYTES = 16;

  private final CellDigest digest;
  private final ExpiringCells expiring;
  /** The words of the rows so far; null if all rows have one digest. */
  private final StringBuilder eachRow;
  private long rows;
  private long cells;
  private byte[] lastRow;
  private boolean rowHasCell;

  public RowDigests(DigestRules rules, boolean isByRow) throws IOException {
    digest = rules.createDigest();
    expiring = rules.createExpiring();
    eachRow = isByRow ? new StringBuilder() : null;
  }

  /** Reads at most `limit` rows, each of which may come in parts (HB129), and closes the scanner. */
  public void read(ResultScanner scanner, long limit, Progressable progress) throws IOException {
    try (ResultScanner parts = scanner) {
      byte[] open = null;
      for (long seen = 1; rows < limit; seen++) {
        Result part = parts.next();
        // A part may promise more cells, and then have been the last one of its row.
        if (open != null && (part == null || !Arrays.equals(open, part.getRow()))) endRow(open);
        if (part == null || rows == limit) return;
        add(part);
        open = Portable.mayHaveMoreCells(part) ? part.getRow() : null;
        if (open == null) endRow(part.getRow());
        if (seen % LOOK_PARTS == 0) progress.progress();
      }
    }
  }

  /** @return whether the row counts. */
  public boolean addRow(Result whole) {
    add(whole);
    return endRow(whole.getRow());
  }

  /** The JSON object of all rows. To be asked once. */
  public String tellRange(long limit) {
    String last = lastRow == null ? "" : ",\"lastRow\":\"" + Bytes.toHex(lastRow) + "\"";
    return "{\"rows\":" + rows + ",\"cells\":" + cells + ",\"digest\":\"" + Bytes.toHex(digest.take()) + "\"" + last
        + ",\"done\":" + (rows < limit) + "}";
  }

  /** Three words for each row, each followed by a space: its key in hex, its cells, and its digest. */
  public String tellRows() {
    return eachRow.toString();
  }

  private void add(Result part) {
    for (Cell cell : part.rawCells()) {
      if (expiring.isLeftOut(cell)) continue;
      digest.add(cell);
      cells += 1;
      rowHasCell = true;
    }
  }

  /** A row does not count if all its cells are left out: the other side may not show it any more. */
  private boolean endRow(byte[] row) {
    if (!rowHasCell) return false;
    rowHasCell = false;
    rows += 1;
    lastRow = row;
    if (eachRow == null) return true;
    eachRow.append(Bytes.toHex(row)).append(' ').append(cells).append(' ');
    eachRow.append(Base64.getEncoder().withoutPadding().encodeToString(Arrays.copyOf(digest.take(), ROW_DIGEST_BYTES))).append(' ');
    cells = 0;
    return true;
  }
}
