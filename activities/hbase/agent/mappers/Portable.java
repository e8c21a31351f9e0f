package temporalhbase;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.HRegionLocation;
import org.apache.hadoop.hbase.KeyValue;
import org.apache.hadoop.hbase.KeyValueUtil;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.Scan;

/** Calls whose name or parameter differs between HBase 1.2 and 3.0, so that one jar links on all lines. */
public final class Portable {
  private static final MethodHandle ENSURE_KEY_VALUE = findEnsureKeyValue();
  /** Null on HBase 1.2 and 1.3, where only the next part shows where a row ends. */
  private static final Method MAY_HAVE_MORE_CELLS = findMayHaveMoreCells();

  private Portable() {}

  /** An empty row leaves that end open. */
  static Scan scan(byte[] startRow, byte[] stopRow, int versions) {
    Scan scan = new Scan();
    call(scan, byte[].class, startRow, "withStartRow", "setStartRow");
    call(scan, byte[].class, stopRow, "withStopRow", "setStopRow");
    call(scan, int.class, versions, "readVersions", "setMaxVersions");
    return scan;
  }

  public static KeyValue toKeyValue(Cell cell) {
    if (cell instanceof KeyValue) return (KeyValue) cell;
    try {
      return (KeyValue) ENSURE_KEY_VALUE.invokeExact(cell);
    } catch (RuntimeException | Error error) {
      throw error;
    } catch (Throwable error) {
      throw new IllegalStateException(error);
    }
  }

  static boolean mayHaveMoreCells(Result part) {
    try {
      return MAY_HAVE_MORE_CELLS == null || (boolean) MAY_HAVE_MORE_CELLS.invoke(part);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  static byte[] getEndKey(HRegionLocation location) {
    try {
      Method getRegion = WalEntries.find(HRegionLocation.class, new Class<?>[0], "getRegion", "getRegionInfo");
      return (byte[]) getRegion.getReturnType().getMethod("getEndKey").invoke(getRegion.invoke(location));
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  private static Method findMayHaveMoreCells() {
    for (Method method : Result.class.getMethods()) if (method.getName().equals("mayHaveMoreCellsInRow")) return method;
    return null;
  }

  private static void call(Scan scan, Class<?> type, Object value, String name, String older) {
    try {
      WalEntries.find(Scan.class, new Class<?>[] {type}, name, older).invoke(scan, value);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  private static MethodHandle findEnsureKeyValue() {
    for (Method method : KeyValueUtil.class.getMethods()) {
      if (!method.getName().equals("ensureKeyValue")) continue;
      try {
        return MethodHandles.publicLookup().unreflect(method).asType(MethodType.methodType(KeyValue.class, Cell.class));
      } catch (IllegalAccessException error) {
        throw new IllegalStateException(error);
      }
    }
    throw new IllegalStateException("This HBase has no KeyValueUtil.ensureKeyValue");
  }
}
