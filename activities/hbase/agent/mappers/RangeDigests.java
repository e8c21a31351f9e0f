package temporalhbase;

import java.io.IOException;
import java.io.Writer;
import java.util.Arrays;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.client.RowTooBigException;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Reads ranges of a table where its data is. Words: start row, stop row, in hex; '' is open. The file has a line for each
 * chunk: "lastRow rows cells bytes rows:sha256". That digest is over those of the rows, so that each cell is hashed once. The file
 * NAME.sketch has the {@link RowSketch} of the range.
 */
public final class RangeDigests extends TaskMapper {
  /** As a bound: no cell of the family is read. */
  private static final long WHOLE_FAMILY = (1L << 53) - 1;

  @Override
  protected void run(String name, String[] words, Writer out, Context context) throws IOException {
    Configuration conf = new Configuration(context.getConfiguration());
    // With the default codec a redirect would take this job for an application, and send it to the other cluster (HB176).
    conf.set("hbase.client.rpc.codec", CellTags.CODEC);
    try (Connection connection = ConnectionFactory.createConnection(conf);
        Table table = connection.getTable(TableName.valueOf(conf.get(PREFIX + "table")))) {
      Chunks chunks;
      try {
        chunks = digest(table, toScan(words[0], words[1], conf), context);
      } catch (RowTooBigException tooBig) {
        // A server refuses a part that is larger than the table allows a row to be (HB129).
        chunks = digest(table, toScan(words[0], words[1], conf).setBatch(1), context);
      }
      out.write(chunks.finish());
      publish(name + ".sketch", chunks.sketch.tell(), context);
    }
  }

  private static Chunks digest(Table table, Scan scan, Context context) throws IOException {
    Configuration conf = context.getConfiguration();
    Chunks chunks = new Chunks(conf.getLong(PREFIX + "chunk.bytes", 0), conf.getBoolean(PREFIX + "tags", false));
    ExpiringCells expiring = new ExpiringCells(conf.getStrings(PREFIX + "expiring", new String[0]));
    try (ResultScanner parts = table.getScanner(scan)) {
      for (Result part = parts.next(); part != null; part = parts.next()) {
        for (Cell cell : part.rawCells()) if (!expiring.isLeftOut(cell)) chunks.add(part.getRow(), cell);
        context.progress();
      }
    }
    return chunks;
  }

  private static Scan toScan(String startRow, String stopRow, Configuration conf) throws IOException {
    Scan scan = Portable.scan(toBytes(startRow), toBytes(stopRow), conf.getInt(PREFIX + "versions", Integer.MAX_VALUE));
    scan.setCacheBlocks(false);
    scan.setAllowPartialResults(true);
    // The default of 2 MB makes each answer a huge object for the collector of a small heap.
    scan.setMaxResultSize(384 << 10);
    // A site may have set far fewer rows.
    scan.setCaching(10_000);
    long until = conf.getLong(PREFIX + "until", Long.MAX_VALUE);
    // On HBase 1, even the widest time range leaves out the largest timestamp (HB271).
    if (until != Long.MAX_VALUE) scan.setTimeRange(0, until);
    // "family from": older cells are not compared.
    for (String bound : conf.getStrings(PREFIX + "from", new String[0])) {
      String[] words = bound.split(" ");
      long from = Long.parseLong(words[1]);
      scan.setColumnFamilyTimeRange(toBytes(words[0]), from == WHOLE_FAMILY ? until : Math.min(from, until), until);
    }
    return scan;
  }

  static byte[] toBytes(String hex) {
    // 1.x takes no empty text.
    return hex.isEmpty() ? new byte[0] : Bytes.fromHex(hex);
  }

  /** A chunk ends at a row whose key says so, sooner after much data: equal rows are cut equally by whoever reads them. */
  private static final class Chunks {
    /** The agent reads files of 16 MB at most: after each 2 MB the chunks are twice as large, on both sides alike. */
    private static final int LONG_FILE = 2 << 20;

    private final StringBuilder lines = new StringBuilder();
    private final CellDigest digest = new CellDigest(true);
    private final CellDigest rowDigest;
    private final RowSketch sketch = new RowSketch();
    private double averageBytes;
    private int written;
    private long rows;
    private long cells;
    private long bytes;
    private long bytesBeforeRow;
    private byte[] row;

    Chunks(double averageBytes, boolean withTags) throws IOException {
      rowDigest = new CellDigest(withTags);
      this.averageBytes = averageBytes;
    }

    private void beginRow(byte[] key) {
      if (row != null) endRow();
      if (row != null && toFraction(row) < (bytes - bytesBeforeRow) / averageBytes) endChunk();
      row = key;
      rows += 1;
      bytesBeforeRow = bytes;
    }

    void add(byte[] key, Cell cell) {
      if (!Arrays.equals(key, row)) beginRow(key);
      bytes += rowDigest.add(cell);
      cells += 1;
    }

    String finish() {
      if (row != null) endRow();
      if (rows > 0) endChunk();
      return lines.toString();
    }

    private void endRow() {
      byte[] ofRow = Arrays.copyOf(rowDigest.take(), RowDigests.ROW_DIGEST_BYTES);
      sketch.add(row, ofRow);
      digest.addBytes(ofRow);
    }

    private void endChunk() {
      String line = Bytes.toHex(row) + " " + rows + " " + cells + " " + bytes + " rows:" + Bytes.toHex(digest.take()) + "\n";
      lines.append(line);
      rows = cells = bytes = 0;
      written += line.length();
      if (written < LONG_FILE) return;
      written = 0;
      averageBytes *= 2;
    }

    /** 0 to 1, spread evenly over all keys. */
    private static double toFraction(byte[] key) {
      int hash = Arrays.hashCode(key);
      hash = (hash ^ (hash >>> 16)) * 0x85ebca6b;
      hash = (hash ^ (hash >>> 13)) * 0xc2b2ae35;
      return ((hash ^ (hash >>> 16)) & 0xffffffffL) / 4294967296.0;
    }
  }
}
