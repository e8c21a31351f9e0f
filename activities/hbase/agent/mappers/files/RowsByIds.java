package temporalhbase.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.io.hfile.HFileScanner;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.util.Progressable;

/** Finds the rows that have a cell with certain sequence IDs in the files of one region (HB265). For sequence_ids.rb. */
public final class RowsByIds {
  private static final int CELLS_BETWEEN_REPORTS = 10_000;

  /** The last ID of each range, by its first. */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();
  private final Set<ByteBuffer> rows = new HashSet<>();
  private final int limit;
  private boolean hasMatch;

  /** @param ids the first and the last ID of each range, with commas between all numbers. */
  public RowsByIds(String ids, int limit) {
    String[] numbers = ids.split(",");
    for (int at = 0; at < numbers.length; at += 2) ranges.put(Long.parseLong(numbers[at]), Long.parseLong(numbers[at + 1]));
    this.limit = limit;
  }

  /**
   * @param knownId the file is left out if it has no higher ID.
   * @param isFlushed whether a flush is known to have written the file.
   * @return why the file cannot name the rows; null if it has.
   */
  public String read(Configuration conf, FileSystem files, String archivePath, long knownId, boolean isFlushed,
      Progressable progress) throws IOException {
    try (OpenStoreFile file = new OpenStoreFile(conf, files, archivePath)) {
      byte[] highestId = file.readMetadata("MAX_SEQ_ID_KEY");
      boolean isOlder = highestId != null && Bytes.toLong(highestId) <= Math.max(knownId, ranges.firstKey() - 1);
      if (isOlder || file.readMetadata("BULKLOAD_TIMESTAMP") != null) return null;
      if (mayLackDeletes(file, isFlushed)) return "a compaction may have removed a delete together with what it has deleted";
      HFileScanner scanner = file.openScanner();
      long cells = 0;
      for (boolean hasCell = scanner.seekTo(); hasCell; hasCell = scanner.next()) {
        if (++cells % CELLS_BETWEEN_REPORTS == 0) progress.progress();
        add(OpenStoreFile.getCell(scanner));
        if (rows.size() > limit) return "more than " + limit + " rows have such cells";
      }
      return null;
    }
  }

  public boolean hasMatch() {
    return hasMatch;
  }

  /** A JSON object. `rowsByIds` in sequence-verbs.ts describes it. */
  public String tell() {
    StringJoiner keys = new StringJoiner(",", "[", "]");
    for (ByteBuffer row : rows) keys.add("\"" + Bytes.toHex(row.array()) + "\"");
    return "{\"rows\":" + keys + ",\"hasMatch\":" + hasMatch + "}";
  }

  /** A write without WAL may leave its cells without an ID (HB245), so their rows are listed too. */
  private void add(Cell cell) {
    long id = cell.getSequenceId();
    Map.Entry<Long, Long> range = ranges.floorEntry(id);
    boolean isWanted = range != null && id <= range.getValue();
    hasMatch |= isWanted;
    if (isWanted || id == 0) rows.add(ByteBuffer.wrap(CellUtil.cloneRow(cell)));
  }

  /** The compaction of a stripe drops deletes too, and its file does not say so. */
  private static boolean mayLackDeletes(OpenStoreFile file, boolean isFlushed) throws IOException {
    byte[] isMajor = file.readMetadata("MAJOR_COMPACTION_KEY");
    return isMajor != null && Bytes.toBoolean(isMajor) || !isFlushed && file.readMetadata("STRIPE_START_KEY") != null;
  }
}
