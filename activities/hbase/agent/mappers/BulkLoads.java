package temporalhbase;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.util.Progressable;

/** Which files were bulk-loaded, by the markers of a WAL. For wals.rb. */
public final class BulkLoads {
  private BulkLoads() {}

  /**
   * As JSON: the position to read on from, and for each marker the table, the time of the write, the number of files, and
   * the files as `region/family/name`.
   *
   * @param from `position` of the last reading; 0 for the first.
   */
  public static String read(Configuration conf, String wal, long from, Progressable progress) throws IOException {
    List<String> events = new ArrayList<>();
    try (WalReading reading = new WalReading(conf, new Path(wal), from)) {
      while (reading.next(progress)) {
        WalEntries entry = reading.entry();
        if (!entry.isMarker) continue;
        List<String> files = new ArrayList<>();
        for (Cell marker : entry.cells) addFiles(entry.describe(marker, "getBulkLoadDescriptor"), files);
        if (files.isEmpty()) continue;
        events.add("[\"" + entry.table.getNameAsString() + "\"," + entry.writtenMs + "," + files.size() + "," + files + "]");
      }
      return "{\"position\":" + reading.position() + ",\"events\":" + events + "}";
    }
  }

  private static void addFiles(Object load, List<String> files) throws IOException {
    if (load == null) return;
    for (Object store : (List<?>) WalEntries.get(load, "getStoresList")) {
      String family = (String) WalEntries.get(WalEntries.get(store, "getFamilyName"), "toStringUtf8");
      for (Object file : (List<?>) WalEntries.get(store, "getStoreFileList"))
        files.add(Json.quote(WalEntries.getRegion(load) + "/" + family + "/" + new Path((String) file).getName()));
    }
  }
}
