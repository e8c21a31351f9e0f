package temporalhbase.proof;

import java.io.IOException;
import java.io.Writer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.KeyValue;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.util.Progressable;
import temporalhbase.CellDigest;
import temporalhbase.CellTags;
import temporalhbase.Json;
import temporalhbase.Portable;
import temporalhbase.WalEntries;
import temporalhbase.WalReading;

/** Finds and exports the cells in a target's WAL that replication has not written. For target_writes.rb. */
public final class TargetWrites {
  private final Configuration conf;
  private final Path wal;
  private final long sinceMs;
  private final ReplicatedCells replicated;
  private final UUID ownId;
  /** If it is not null, the cells of these seconds are wanted that do have the source's cluster ID. */
  private Set<String> seconds;
  /** If it is not null, only those of them with one of these digests. */
  private Set<String> digests;

  /** @param ownId the cluster ID with which the run marks its own writes. */
  public TargetWrites(Configuration conf, String wal, long sinceMs, ReplicatedCells replicated, String ownId) {
    this.conf = conf;
    this.wal = new Path(wal);
    this.sinceMs = sinceMs;
    this.replicated = replicated;
    this.ownId = UUID.fromString(ownId);
  }

  /** Both have commas between their items, and `wantedDigests` may be null. */
  public void selectArrived(String wantedSeconds, String wantedDigests) {
    seconds = new HashSet<>(Arrays.asList(wantedSeconds.split(",")));
    digests = wantedDigests == null ? null : new HashSet<>(Arrays.asList(wantedDigests.split(",")));
  }

  /**
   * As JSON: the position to read on from, and the number of cells of each table that has any.
   *
   * @param from `position` of the last reading; 0 for the first.
   */
  public String count(long from, Progressable progress) throws IOException {
    Map<TableName, Long> counts = new HashMap<>();
    try (WalReading reading = new WalReading(conf, wal, from)) {
      while (reading.next(progress)) {
        WalEntries entry = reading.entry();
        if (!isWanted(entry)) continue;
        for (Cell cell : entry.cells) if (replicated.hasFamily(entry.table, cell)) counts.merge(entry.table, 1L, Long::sum);
      }
      StringJoiner told = new StringJoiner(",", "{", "}");
      counts.forEach((table, cells) -> told.add(Json.quote(table.getNameAsString()) + ":" + cells));
      return "{\"position\":" + reading.position() + ",\"cells\":" + told + "}";
    }
  }

  /** Writes a line of JSON for each cell of the table, and returns the times at which they were written. */
  public LongSummaryStatistics export(String name, Writer out, Progressable progress) throws IOException {
    TableName table = TableName.valueOf(name);
    CellDigest digest = new CellDigest(false);
    LongSummaryStatistics times = new LongSummaryStatistics();
    try (WalReading reading = new WalReading(conf, wal, 0)) {
      while (reading.next(progress)) {
        WalEntries entry = reading.entry();
        if (!entry.table.equals(table) || !isWanted(entry)) continue;
        for (Cell cell : entry.cells) {
          if (!replicated.hasFamily(table, cell)) continue;
          if (seconds != null && !seconds.contains(String.valueOf(CellSums.toSecond(cell)))) continue;
          if (digests != null && !digests.contains(CellSums.toKey(cell, digest))) continue;
          out.write(toLine(entry, Portable.toKeyValue(cell)));
          times.accept(entry.writtenMs);
        }
      }
    }
    return times;
  }

  private boolean isWanted(WalEntries entry) {
    if (entry.isMarker || entry.writtenMs < sinceMs || entry.clusterIds.contains(ownId)) return false;
    return replicated.hasEntry(entry) == (seconds != null);
  }

  /** The fields that a failover's export has too are in the same form. */
  private static String toLine(WalEntries entry, KeyValue cell) {
    byte[] row = CellUtil.cloneRow(cell);
    String tags = cell.getTagsLength() == 0 ? "" : ",\"tags\":\"" + Bytes.toHex(CellTags.of(cell)) + "\"";
    return "{\"table\":" + Json.quote(entry.table.getNameAsString()) + ",\"row\":\"" + Bytes.toHex(row)
        + "\",\"key\":" + Json.quote(Bytes.toStringBinary(row)) + ",\"writtenMs\":" + entry.writtenMs
        + ",\"type\":\"" + KeyValue.Type.codeToType(cell.getTypeByte())
        + "\",\"family\":" + Json.quote(Bytes.toString(CellUtil.cloneFamily(cell)))
        + ",\"qualifier\":\"" + Bytes.toHex(CellUtil.cloneQualifier(cell)) + "\",\"time\":\"" + cell.getTimestamp()
        + "\",\"value\":\"" + Bytes.toHex(CellUtil.cloneValue(cell)) + "\"" + tags + "}\n";
  }
}
