package temporalhbase;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.util.Progressable;

/** The tables that the replay of a WAL would change. For replayed_wals.rb. */
public final class ReplayedTables {
  private ReplayedTables() {}

  /**
   * As JSON: the position to read on from, and the tables.
   *
   * @param from `position` of the last reading; 0 for the first.
   */
  public static String read(Configuration conf, String wal, long from, Progressable progress) throws IOException {
    Set<TableName> tables = new HashSet<>();
    try (WalReading reading = new WalReading(conf, new Path(wal), from)) {
      while (reading.next(progress)) {
        WalEntries entry = reading.entry();
        if (!tables.contains(entry.table) && isReplayed(entry)) tables.add(entry.table);
      }
      List<String> names = new ArrayList<>();
      for (TableName table : tables) names.add(Json.quote(table.getNameAsString()));
      return "{\"position\":" + reading.position() + ",\"tables\":" + names + "}";
    }
  }

  /** Of all markers, only that of a compaction is replayed. It removes the store files that it names (HB270). */
  private static boolean isReplayed(WalEntries entry) throws IOException {
    if (!entry.isMarker) return true;
    for (Cell marker : entry.cells) if (entry.describe(marker, "getCompaction") != null) return true;
    return false;
  }
}
