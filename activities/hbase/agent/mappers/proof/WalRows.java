package temporalhbase.proof;

import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.util.Progressable;
import temporalhbase.CellTags;
import temporalhbase.Portable;
import temporalhbase.WalEntries;
import temporalhbase.WalReading;

/**
 * Which rows the entries of a WAL touch, page by page. Of a table that is summed, only the rows that its sums cannot clear are
 * listed. For wal_rows.rb, which calls the setters before the first page.
 */
public final class WalRows implements Closeable {
  /** Many tables give each cell a TTL of days, and no round could keep all their rows. */
  private static final long EXPIRES_SOON_MS = 3_600_000;

  private final String wal;
  private final long bytes;
  private final WalReading reading;
  private final String[] tables;
  private final long sinceMs;
  private final Map<TableName, Summed> summed = new HashMap<>();
  private final Map<String, Long> closedAtMs = new HashMap<>();
  private long markersUntilMs = Long.MAX_VALUE;
  private long futureFromMs = Long.MAX_VALUE;
  /** Null on the target, whose order of cells says nothing. */
  private CellOrder cellOrder;
  private long sampleOneIn;
  private boolean listsAllRows;
  private boolean tellsIds;
  private ReplicatedCells counted;
  private ReplicatedCells only;
  private boolean hasMore;

  private static final class Summed {
    private CellSums sums;
    private long listedFromMs;
    private long listedUntilMs;
  }

  /**
   * @param bytes from a listing: a WAL that has some and cannot be read is never an empty one.
   * @param sinceMs server's clock: what was written before is left out.
   */
  public WalRows(Configuration conf, String wal, long bytes, String[] tables, long sinceMs) {
    this.wal = wal;
    this.bytes = bytes;
    this.tables = tables;
    this.sinceMs = sinceMs;
    reading = new WalReading(conf, new Path(wal), 0);
  }

  /** No rows are listed, and the last page ends at the first entry that was written after this time. */
  public void readMarkersUntil(long untilMs) {
    markersUntilMs = untilMs;
  }

  /** The cells that this region has logged before its close are in store files. */
  public void leaveOutBefore(String region, long closedMs) {
    closedAtMs.put(region, closedMs);
  }

  /** Names the rows whose timestamps are more than so far ahead of the time of their write, and those with a cell that expires soon. */
  public void nameFutureRows(long aheadMs) {
    futureFromMs = aheadMs;
  }

  /** Tells the sequence IDs of all entries of the tables, whenever they were written. */
  public void tellIds() {
    tellsIds = true;
  }

  /** Counts these cells by the second of their timestamps, whenever they were written. */
  public void count(ReplicatedCells cells) {
    counted = cells;
  }

  /** Leaves out all other entries. */
  public void readOnly(ReplicatedCells cells) {
    only = cells;
  }

  /** Every row that was written between these two times is listed too. */
  public void sum(String table, CellSums sums, long listedFromMs, long listedUntilMs) {
    Summed one = new Summed();
    one.sums = sums;
    one.listedFromMs = listedFromMs;
    one.listedUntilMs = listedUntilMs;
    summed.put(TableName.valueOf(table), one);
  }

  /** @param sampleOneIn the row of one order-independent cell in so many is listed too; 0 for none. */
  public void listOrderDependent(CellOrder order, long sampleOneIn) {
    cellOrder = order;
    this.sampleOneIn = sampleOneIn;
  }

  /** After a failed sync a server leaves its WAL without a trailer, and may not serve the last cells that it has logged. */
  public void listAllIfCutOff() throws IOException {
    listsAllRows = !reading.hasTrailer();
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
    while (reading.count() < entry && next(progress)) {
      WalEntries skipped = reading.entry();
      if (cellOrder != null && summed.containsKey(skipped.table)) follow(skipped);
    }
  }

  /** A JSON object in ASCII. `nextEntry` is there when there may be more, and `tail` after the last page. */
  public String read(long limit, Progressable progress) throws IOException {
    Map<TableName, TouchedTable> page = new LinkedHashMap<>();
    for (String name : tables) {
      TableName table = TableName.valueOf(name);
      page.put(table, new TouchedTable(summed.containsKey(table) ? summed.get(table).sums : null));
    }
    long count = 0;
    while (count < limit && next(progress)) {
      WalEntries entry = reading.entry();
      if (entry.writtenMs > markersUntilMs) break;
      TouchedTable touched = page.get(entry.table);
      if (touched == null || only != null && !only.hasEntry(entry)) continue;
      int before = touched.size();
      if (tellsIds) touched.sequenceIds.add(entry);
      if (counted != null && counted.hasEntry(entry))
        for (Cell cell : entry.cells) if (counted.hasFamily(entry.table, cell)) touched.replicated.add(cell);
      add(touched, entry);
      count += touched.size() - before;
    }
    hasMore = count >= limit;
    StringJoiner told = new StringJoiner(",", "[", "]");
    page.forEach((table, touched) -> {
      if (!touched.isEmpty()) told.add(touched.tell(table.getNameAsString()));
    });
    String end = hasMore ? ",\"nextEntry\":" + entries() : cellOrder == null ? "" : ",\"tail\":\"" + cellOrder.tellTail() + "\"";
    return "{\"entries\":" + entries() + end + ",\"tables\":" + told + "}";
  }

  @Override
  public void close() throws IOException {
    reading.close();
  }

  private boolean next(Progressable progress) throws IOException {
    if (reading.next(progress)) {
      if (cellOrder != null) cellOrder.beginEntry(reading.entry().writtenMs);
      return true;
    }
    if (reading.hasHeader() || bytes == 0) return false;
    throw new IOException(wal + " has " + bytes + " bytes, but no readable header");
  }

  private void add(TouchedTable touched, WalEntries entry) throws IOException {
    Summed table = summed.get(entry.table);
    if (entry.writtenMs < sinceMs || entry.isMarker) {
      if (cellOrder != null && table != null) follow(entry);
      if (entry.writtenMs >= sinceMs) for (Cell marker : entry.cells) touched.addMarker(entry, marker);
      return;
    }
    if (markersUntilMs != Long.MAX_VALUE) return;
    if (!closedAtMs.isEmpty() && entry.writtenMs < closedAtMs.getOrDefault(Bytes.toString(entry.region), 0L)) return;
    for (Cell cell : entry.cells) {
      if (table != null && !table.sums.isWanted(cell)) continue;
      if (futureFromMs != Long.MAX_VALUE) nameLaterChanges(touched, entry, cell);
      if (table == null || !isCleared(table, entry, cell)) touched.addRow(cell);
    }
  }

  private void nameLaterChanges(TouchedTable touched, WalEntries entry, Cell cell) {
    long aheadMs = cell.getTimestamp() - entry.writtenMs;
    if (aheadMs > futureFromMs) touched.addFutureRow(cell);
    long ttlMs = CellTags.getTtlMs(Portable.toKeyValue(cell));
    if (ttlMs <= EXPIRES_SOON_MS - aheadMs) touched.addExpiringRow(cell, Math.max(0, cell.getTimestamp() + ttlMs));
  }

  /** Adds the cell to its sum, and says whether that sum is enough for its row. */
  private boolean isCleared(Summed table, WalEntries entry, Cell cell) {
    long lot = table.sums.add(cell);
    if (cellOrder == null) return !listsAllRows;
    boolean isSampled = sampleOneIn > 0 && lot % sampleOneIn == 0;
    boolean isListed = entry.writtenMs >= table.listedFromMs && entry.writtenMs < table.listedUntilMs;
    return cellOrder.isOrderIndependent(entry.region, cell) && !listsAllRows && !isSampled && !isListed;
  }

  /** An entry that is not summed still decides whether later cells are order-independent. */
  private void follow(WalEntries entry) throws IOException {
    for (Cell cell : entry.cells) {
      Object event = entry.isMarker ? entry.describe(cell, "getRegionEventDescriptor") : null;
      if (event != null && WalEntries.isOpening(event)) cellOrder.openRegion(entry.region);
      if (!entry.isMarker) cellOrder.isOrderIndependent(entry.region, cell);
    }
  }
}
