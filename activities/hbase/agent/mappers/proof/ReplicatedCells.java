package temporalhbase.proof;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.util.Bytes;
import temporalhbase.WalEntries;

/** Selects the cells that a run's peer ships, or that seem to have come from it. `ReplicatedCells` in target-write-verbs.ts. */
public final class ReplicatedCells {
  /** Null on the source. */
  private final UUID sourceId;
  private final Map<TableName, List<byte[]>> leftOut = new HashMap<>();

  /** @param families "table family", with the family in hex, for each one that is not replicated. */
  public ReplicatedCells(String sourceId, String[] families) {
    this.sourceId = sourceId == null ? null : UUID.fromString(sourceId);
    for (String family : families) {
      String[] words = family.split(" ");
      leftOut.computeIfAbsent(TableName.valueOf(words[0]), unused -> new ArrayList<>()).add(Bytes.fromHex(words[1]));
    }
  }

  boolean hasEntry(WalEntries entry) {
    return !entry.isMarker && (sourceId == null || entry.clusterIds.contains(sourceId));
  }

  boolean hasFamily(TableName table, Cell cell) {
    List<byte[]> families = leftOut.get(table);
    if (families != null) for (byte[] family : families) if (CellUtil.matchingFamily(cell, family)) return false;
    return true;
  }
}
