package temporalhbase.proof;

import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;

import org.apache.hadoop.hbase.Cell;

/** Counts the cells of one table by the second of their timestamps. */
final class CellsBySecond {
  private final Map<Long, long[]> counts = new HashMap<>();
  /** Most cells have the second of the one before. */
  private long lastSecond;
  private long[] lastCount;

  void add(Cell cell) {
    long second = CellSums.toSecond(cell);
    if (lastCount == null || second != lastSecond) lastCount = counts.computeIfAbsent(second, unused -> new long[1]);
    lastSecond = second;
    lastCount[0] += 1;
  }

  int size() {
    return counts.size();
  }

  /** A JSON object. */
  @Override
  public String toString() {
    StringJoiner told = new StringJoiner(",", "{", "}");
    counts.forEach((second, count) -> told.add("\"" + second + "\":" + count[0]));
    return told.toString();
  }
}
