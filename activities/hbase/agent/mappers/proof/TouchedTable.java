package temporalhbase.proof;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.util.Bytes;
import temporalhbase.Json;
import temporalhbase.WalEntries;

/** What one page of a WAL says about one table. */
final class TouchedTable {
  /** The largest number that JSON carries exactly. */
  private static final long MAX_EXACT = (1L << 53) - 1;

  private final Set<ByteBuffer> rows = new HashSet<>();
  /** The latest timestamp of each row that has a cell from the future. */
  private final Map<ByteBuffer, Long> futureRows = new HashMap<>();
  /** When the cells of each row expire by a TTL of their own. */
  private final Map<ByteBuffer, LongSummaryStatistics> expiringRows = new HashMap<>();
  /** Encoded names of regions, quoted, into which files were bulk-loaded. No WAL has the rows of such files. */
  private final Set<String> loadedRegions = new HashSet<>();
  /** Encoded names of regions, quoted, that opened without a file. No WAL has the rows that they may have had (HB130). */
  private final Set<String> emptyRegions = new HashSet<>();
  private final FileEvents fileEvents = new FileEvents();
  final SequenceIds sequenceIds = new SequenceIds();
  final CellsBySecond replicated = new CellsBySecond();
  /** Null if the table is not summed. */
  private final CellSums sums;

  TouchedTable(CellSums sums) {
    this.sums = sums;
  }

  int size() {
    return rows.size() + futureRows.size() + expiringRows.size() + fileEvents.size() + sequenceIds.size() + replicated.size()
        + (sums == null ? 0 : sums.size());
  }

  boolean isEmpty() {
    return size() == 0 && sequenceIds.isEmpty();
  }

  void addRow(Cell cell) {
    if (!rows.contains(ByteBuffer.wrap(cell.getRowArray(), cell.getRowOffset(), cell.getRowLength())))
      rows.add(ByteBuffer.wrap(CellUtil.cloneRow(cell)));
  }

  void addFutureRow(Cell cell) {
    futureRows.merge(ByteBuffer.wrap(CellUtil.cloneRow(cell)), Math.min(cell.getTimestamp(), MAX_EXACT), Math::max);
  }

  void addExpiringRow(Cell cell, long expiresMs) {
    expiringRows.computeIfAbsent(ByteBuffer.wrap(CellUtil.cloneRow(cell)), row -> new LongSummaryStatistics()).accept(expiresMs);
  }

  void addMarker(WalEntries entry, Cell marker) throws IOException {
    fileEvents.add(entry, marker);
    if (entry.countLoaded(marker) > 0)
      loadedRegions.add("\"" + WalEntries.getRegion(entry.describe(marker, "getBulkLoadDescriptor")) + "\"");
    Object event = entry.describe(marker, "getRegionEventDescriptor");
    if (event != null && WalEntries.isOpening(event) && WalEntries.countFiles(event) == 0)
      emptyRegions.add("\"" + WalEntries.getRegion(event) + "\"");
  }

  /** A JSON object in ASCII. To be asked once. */
  String tell(String table) {
    StringJoiner keys = new StringJoiner(",", "[", "]");
    for (ByteBuffer row : rows) keys.add("\"" + Bytes.toHex(row.array()) + "\"");
    StringJoiner future = new StringJoiner(",", ",\"futureRows\":[", "]").setEmptyValue("");
    futureRows.forEach((row, timeMs) -> future.add("[\"" + Bytes.toHex(row.array()) + "\"," + timeMs + "]"));
    StringJoiner expiring = new StringJoiner(",", ",\"expiringRows\":[", "]").setEmptyValue("");
    expiringRows.forEach((row, times) -> expiring.add("[\"" + Bytes.toHex(row.array()) + "\"," + times.getMin() + "," + times.getMax() + "]"));
    return "{\"table\":" + Json.quote(table) + ",\"loadedRegions\":" + loadedRegions + ",\"fileEvents\":" + fileEvents
        + ",\"emptyRegions\":" + emptyRegions + ",\"rows\":" + keys + future + expiring
        + (replicated.size() == 0 ? "" : ",\"replicated\":" + replicated)
        + (sequenceIds.isEmpty() ? "" : ",\"ids\":" + sequenceIds)
        + (sums == null ? "" : ",\"sums\":" + sums.take()) + "}";
  }
}
