package temporalhbase.proof;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import org.apache.hadoop.hbase.Cell;
import temporalhbase.Json;
import temporalhbase.WalEntries;

/** What the markers of one table's WAL entries say about its store files (HB135), as a JSON array. */
final class FileEvents {
  private final List<String> events = new ArrayList<>();

  void add(WalEntries entry, Cell marker) throws IOException {
    Object flush = entry.describe(marker, "getFlushDescriptor");
    if (flush != null && "COMMIT_FLUSH".equals(WalEntries.get(flush, "getAction").toString()))
      add(entry, flush, "written", collect(flush, "getStoreFlushesList", "getFlushOutputList"));
    Object compaction = entry.describe(marker, "getCompaction");
    if (compaction != null) {
      add(entry, compaction, "written", (List<?>) WalEntries.get(compaction, "getCompactionOutputList"));
      add(entry, compaction, "replaced", (List<?>) WalEntries.get(compaction, "getCompactionInputList"));
    }
    Object load = entry.describe(marker, "getBulkLoadDescriptor");
    if (load != null) add(entry, load, "written", collect(load, "getStoresList", "getStoreFileList"));
    Object event = entry.describe(marker, "getRegionEventDescriptor");
    if (event != null)
      add(entry, event, WalEntries.isOpening(event) ? "opened" : "closed", collect(event, "getStoresList", "getStoreFileList"));
  }

  int size() {
    return events.size();
  }

  @Override
  public String toString() {
    return events.toString();
  }

  private void add(WalEntries entry, Object descriptor, String kind, List<?> paths) throws IOException {
    List<String> names = new ArrayList<>();
    for (Object each : paths) {
      String path = (String) each;
      names.add(Json.quote(path.substring(path.lastIndexOf('/') + 1)));
    }
    events.add("{\"region\":\"" + WalEntries.getRegion(descriptor) + "\",\"kind\":\"" + kind + "\",\"atMs\":"
        + entry.writtenMs + ",\"files\":" + names + "}");
  }

  private static List<Object> collect(Object descriptor, String stores, String files) throws IOException {
    List<Object> paths = new ArrayList<>();
    for (Object store : (List<?>) WalEntries.get(descriptor, stores)) paths.addAll((List<?>) WalEntries.get(store, files));
    return paths;
  }
}
