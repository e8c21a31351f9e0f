package temporalhbase;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.util.Progressable;

/** Which rows the entries of a WAL touch, page by page. For wal_rows.rb. */
public final class WalRows implements Closeable {
  private final String wal;
  private final long bytes;
  private final WalReading reading;
  private boolean hasMore;

  private static final class Touched {
    private final Set<ByteBuffer> rows = new HashSet<>();
    /** Encoded names of regions, quoted, into which files were bulk-loaded. No WAL has the rows of such files. */
    private final Set<String> loadedRegions = new HashSet<>();
    /** Encoded names of regions, quoted, that opened without a file. No WAL has the rows that they may have had (HB130). */
    private final Set<String> emptyRegions = new HashSet<>();
    private final FileEvents fileEvents = new FileEvents();

    private int size() {
      return rows.size() + fileEvents.size();
    }
  }

  private static final class Wanted {
    private final long sinceMs;
    private final long untilMs;
    private final boolean withRows;

    private Wanted(long sinceMs, long untilMs, boolean withRows) {
      this.sinceMs = sinceMs;
      this.untilMs = untilMs;
      this.withRows = withRows;
    }

    private boolean includes(WalEntries entry) {
      return entry.writtenMs >= sinceMs && (withRows || entry.isMarker);
    }
  }

  /** @param bytes from a listing: a WAL that has some and cannot be read is never an empty one. */
  public WalRows(Configuration conf, String wal, long bytes) {
    this.wal = wal;
    this.bytes = bytes;
    reading = new WalReading(conf, new Path(wal), 0);
  }

  /** Entries read so far, of any table. */
  public long entries() {
    return reading.count();
  }

  /** The last page was full: the next one begins here. */
  public boolean hasMore() {
    return hasMore;
  }

  public void skipTo(long entry, Progressable progress) throws IOException {
    while (reading.count() < entry && next(progress)) continue;
  }

  /**
   * Distinct rows, as fields of an object in JSON, ASCII only. `nextEntry` is there when there may be more.
   *
   * @param sinceMs server's clock: what was written before is left out.
   */
  public String read(String[] tables, long sinceMs, long limit, Progressable progress) throws IOException {
    return readPage(tables, new Wanted(sinceMs, Long.MAX_VALUE, true), limit, progress);
  }

  /** The same without rows. The last page ends at the first entry that was written after `untilMs`. */
  public String readMarkers(String[] tables, long sinceMs, long untilMs, long limit, Progressable progress) throws IOException {
    return readPage(tables, new Wanted(sinceMs, untilMs, false), limit, progress);
  }

  private String readPage(String[] tables, Wanted wanted, long limit, Progressable progress) throws IOException {
    Map<TableName, Touched> page = new LinkedHashMap<>();
    for (String table : tables) page.put(TableName.valueOf(table), new Touched());
    long count = 0;
    while (count < limit && next(progress)) {
      WalEntries entry = reading.entry();
      if (entry.writtenMs > wanted.untilMs) break;
      Touched touched = page.get(entry.table);
      if (touched != null && wanted.includes(entry)) count += add(touched, entry);
    }
    hasMore = count >= limit;
    String next = hasMore ? ",\"nextEntry\":" + entries() : "";
    return "{\"entries\":" + entries() + next + ",\"tables\":" + tell(page) + "}";
  }

  @Override
  public void close() throws IOException {
    reading.close();
  }

  private boolean next(Progressable progress) throws IOException {
    if (reading.next(progress)) return true;
    if (reading.hasHeader() || bytes == 0) return false;
    throw new IOException(wal + " has " + bytes + " bytes, but no readable header");
  }

  private static int add(Touched touched, WalEntries entry) throws IOException {
    int before = touched.size();
    for (Cell cell : entry.cells) {
      if (entry.isMarker) addMarker(touched, entry, cell);
      else if (!touched.rows.contains(ByteBuffer.wrap(cell.getRowArray(), cell.getRowOffset(), cell.getRowLength())))
        touched.rows.add(ByteBuffer.wrap(CellUtil.cloneRow(cell)));
    }
    return touched.size() - before;
  }

  private static void addMarker(Touched touched, WalEntries entry, Cell marker) throws IOException {
    touched.fileEvents.add(entry, marker);
    if (entry.countLoaded(marker) > 0)
      touched.loadedRegions.add("\"" + WalEntries.getRegion(entry.describe(marker, "getBulkLoadDescriptor")) + "\"");
    Object event = entry.describe(marker, "getRegionEventDescriptor");
    if (event != null && WalEntries.isOpening(event) && WalEntries.countFiles(event) == 0)
      touched.emptyRegions.add("\"" + WalEntries.getRegion(event) + "\"");
  }

  /** A JSON string in ASCII. */
  static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (char letter : text.toCharArray()) {
      boolean isPlain = letter >= ' ' && letter < 127 && letter != '"' && letter != '\\';
      quoted.append(isPlain ? String.valueOf(letter) : String.format("\\u%04x", (int) letter));
    }
    return quoted.append('"').toString();
  }

  private static StringBuilder tell(Map<TableName, Touched> page) {
    StringBuilder told = new StringBuilder("[");
    for (Map.Entry<TableName, Touched> each : page.entrySet()) {
      Touched touched = each.getValue();
      if (touched.size() == 0) continue;
      told.append(told.length() == 1 ? "{\"table\":" : ",{\"table\":").append(quote(each.getKey().getNameAsString()));
      told.append(",\"loadedRegions\":").append(touched.loadedRegions).append(",\"fileEvents\":").append(touched.fileEvents);
      told.append(",\"emptyRegions\":").append(touched.emptyRegions).append(",\"rows\":[");
      String separator = "\"";
      for (ByteBuffer row : touched.rows) {
        told.append(separator).append(Bytes.toHex(row.array())).append('"');
        separator = ",\"";
      }
      told.append("]}");
    }
    return told.append("]");
  }
}
