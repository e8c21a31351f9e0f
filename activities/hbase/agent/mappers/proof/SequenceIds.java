package temporalhbase.proof;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.util.Bytes;
import temporalhbase.WalEntries;

/** The sequence IDs that one page of a WAL accounts for, by region (HB264). `loggedIds` in sequence-verbs.ts describes the answer. */
public final class SequenceIds {
  private final Map<ByteBuffer, Region> regions = new HashMap<>();
  /** The number of runs that follow a gap. Only these can be many, so only they fill a page. */
  private int laterRuns;

  private static final class Region {
    private final List<long[]> runs = new ArrayList<>();
    private final List<String> marks = new ArrayList<>();
    private long lastEdit;
  }

  public void add(WalEntries entry) throws IOException {
    Region region = regions.computeIfAbsent(ByteBuffer.wrap(entry.region), unused -> new Region());
    if (entry.isMarker) for (Cell marker : entry.cells) addMarker(region, entry, marker);
    else region.lastEdit = Math.max(region.lastEdit, entry.sequenceId);
    account(region, entry.sequenceId);
  }

  boolean isEmpty() {
    return regions.isEmpty();
  }

  public int size() {
    return laterRuns;
  }

  @Override
  public String toString() {
    StringJoiner told = new StringJoiner(",", "{", "}");
    regions.forEach((name, region) -> {
      StringJoiner runs = new StringJoiner(",", "[", "]");
      for (long[] run : region.runs) runs.add("[" + run[0] + "," + run[1] + "]");
      told.add("\"" + Bytes.toString(name.array()) + "\":{\"runs\":" + runs + ",\"marks\":" + region.marks
          + ",\"lastEdit\":" + region.lastEdit + "}");
    });
    return told.toString();
  }

  /** A flush, a bulk load and an opening each take an ID before their marker, which names it. */
  private void addMarker(Region region, WalEntries entry, Cell marker) throws IOException {
    Object flush = entry.describe(marker, "getFlushDescriptor");
    String action = flush == null ? "" : WalEntries.get(flush, "getAction").toString();
    if (action.equals("CANNOT_FLUSH")) mark(region, entry.sequenceId, "empty");
    if (action.equals("START_FLUSH")) mark(region, (long) WalEntries.get(flush, "getFlushSequenceNumber"), "flush");
    if (action.equals("COMMIT_FLUSH")) region.marks.add(describeFlushed(flush));
    Object load = entry.describe(marker, "getBulkLoadDescriptor");
    if (load != null) account(region, (long) WalEntries.get(load, "getBulkloadSeqNum"));
    Object event = entry.describe(marker, "getRegionEventDescriptor");
    if (event == null) return;
    if (WalEntries.isOpening(event)) mark(region, (long) WalEntries.get(event, "getLogSequenceNumber"), "open");
    else mark(region, entry.sequenceId, "close");
  }

  private static String describeFlushed(Object flush) throws IOException {
    StringBuilder mark = new StringBuilder("[" + WalEntries.get(flush, "getFlushSequenceNumber") + ",\"flushed\"");
    for (Object store : (List<?>) WalEntries.get(flush, "getStoreFlushesList"))
      for (Object name : (List<?>) WalEntries.get(store, "getFlushOutputList")) mark.append(",\"" + name + "\"");
    return mark + "]";
  }

  private void mark(Region region, long id, String kind) {
    region.marks.add("[" + id + ",\"" + kind + "\"]");
    account(region, id);
  }

  private void account(Region region, long id) {
    long[] last = region.runs.isEmpty() ? null : region.runs.get(region.runs.size() - 1);
    if (last != null && id >= last[0] && id <= last[1] + 1) last[1] = Math.max(last[1], id);
    else if (id > 0) {
      if (last != null) laterRuns += 1;
      region.runs.add(new long[] {id, id});
    }
  }
}
