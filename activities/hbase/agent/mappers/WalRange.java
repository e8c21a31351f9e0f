package temporalhbase;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.TableName;

import temporalhbase.proof.SequenceIds;

/** When what a WAL holds was written, by table, and what a replay cannot do: bulk loads, and gaps in the IDs (H41). */
final class WalRange {
  /** Keeps an entry of the index small. On HBase 1.x each increment leaves a gap. */
  private static final int MAX_GAPS = 2000;

  private final Map<TableName, OfTable> tables = new LinkedHashMap<>();
  private long entries;

  private static final class OfTable {
    private long edits;
    private long firstMs = Long.MAX_VALUE;
    private long lastMs = Long.MIN_VALUE;
    private long bulkLoadFiles;
    private long firstLoadMs = Long.MAX_VALUE;
    private long lastLoadMs = Long.MIN_VALUE;
    /** Encoded names of regions, quoted. */
    private final List<String> opened = new ArrayList<>();
    private final List<String> openedEmpty = new ArrayList<>();
    private final List<String> closed = new ArrayList<>();
    private final List<Long> closedAtMs = new ArrayList<>();
    private final SequenceIds ids = new SequenceIds();
  }

  void add(WalEntries entry) throws IOException {
    entries += 1;
    OfTable found = tables.computeIfAbsent(entry.table, name -> new OfTable());
    found.firstMs = Math.min(found.firstMs, entry.writtenMs);
    found.lastMs = Math.max(found.lastMs, entry.writtenMs);
    if (found.ids.size() <= MAX_GAPS) found.ids.add(entry);
    if (!entry.isMarker) found.edits += 1;
    else for (Cell marker : entry.cells) add(found, entry, marker);
  }

  /** Fields of an object in JSON, without times when nothing is in it. No name in them has a quote or a backslash. */
  String tell() {
    long firstMs = Long.MAX_VALUE;
    long lastMs = Long.MIN_VALUE;
    List<String> told = new ArrayList<>();
    for (Map.Entry<TableName, OfTable> each : tables.entrySet()) {
      OfTable found = each.getValue();
      firstMs = Math.min(firstMs, found.firstMs);
      lastMs = Math.max(lastMs, found.lastMs);
      told.add("{\"table\":\"" + each.getKey().getNameAsString() + "\",\"edits\":" + found.edits
          + tellTimes(found.firstMs, found.lastMs) + ",\"bulkLoadFiles\":" + found.bulkLoadFiles + tellLoadTimes(found)
          + ",\"opened\":" + found.opened + ",\"closed\":" + found.closed
          + ",\"openedEmpty\":" + found.openedEmpty + ",\"closedAtMs\":" + found.closedAtMs
          + (found.ids.size() <= MAX_GAPS ? ",\"ids\":" + found.ids : "") + "}");
    }
    return "\"entries\":" + entries + (told.isEmpty() ? "" : tellTimes(firstMs, lastMs)) + ",\"tables\":" + told;
  }

  private static String tellTimes(long firstMs, long lastMs) {
    return ",\"firstMs\":" + firstMs + ",\"lastMs\":" + lastMs;
  }

  private static String tellLoadTimes(OfTable found) {
    return found.bulkLoadFiles == 0 ? "" : ",\"firstLoadMs\":" + found.firstLoadMs + ",\"lastLoadMs\":" + found.lastLoadMs;
  }

  private static void add(OfTable found, WalEntries entry, Cell marker) throws IOException {
    long loaded = entry.countLoaded(marker);
    if (loaded > 0) {
      found.bulkLoadFiles += loaded;
      found.firstLoadMs = Math.min(found.firstLoadMs, entry.writtenMs);
      found.lastLoadMs = Math.max(found.lastLoadMs, entry.writtenMs);
    }
    Object event = entry.describe(marker, "getRegionEventDescriptor");
    if (event == null) return;
    boolean isOpened = WalEntries.isOpening(event);
    (isOpened ? found.opened : found.closed).add("\"" + WalEntries.getRegion(event) + "\"");
    if (!isOpened) found.closedAtMs.add(entry.writtenMs);
    else if (WalEntries.countFiles(event) == 0) found.openedEmpty.add("\"" + WalEntries.getRegion(event) + "\"");
  }
}
