package temporalhbase;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.UUID;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hbase.wal.WAL;
import org.apache.hadoop.hbase.wal.WALFactory;

/**
 * HBase's own reader of a WAL, held to what its stream says: where reading failed, there is no end. Its class, and those of
 * the key and the edit of an entry, differ between the lines (HB55): their methods are looked up once, when it is opened.
 */
public final class WalEntries implements Closeable {
  /** The last bytes of a WAL that its writer has closed. */
  static final byte[] COMPLETE = Bytes.toBytes("LAWP");

  /** Of the entry that was read last. */
  public TableName table;
  /** Its encoded name. */
  public byte[] region;
  public long writtenMs;
  /** The region counts them up, one for each entry, and for some things that leave no entry (HB264). */
  public long sequenceId;
  /** The clusters that have logged it before. Replication sets them, but so can any client (HB267). */
  public List<UUID> clusterIds;
  public List<Cell> cells;
  /** Cells are region events, bulk loads, flushes and compactions, and no edits. */
  public boolean isMarker;
  WAL.Entry whole;

  private final WatchedStream stream;
  private final Path wal;
  private final Closeable reader;
  private final Class<?> editType;
  private final MethodHandle next;
  private final MethodHandle getKey;
  private final MethodHandle getEdit;
  private final MethodHandle getTable;
  private final MethodHandle getRegionName;
  private final MethodHandle getWriteTime;
  private final MethodHandle getSequenceId;
  private final MethodHandle getClusterIds;
  private final MethodHandle isMetaEdit;
  private final MethodHandle getCells;

  /**
   * @param from where an entry begins; 0 for the first.
   * @throws EOFException for a file that ends within its header.
   */
  WalEntries(WatchedStream stream, Path wal, long from, Configuration conf) throws IOException {
    this.stream = stream;
    this.wal = wal;
    try {
      Class<?>[] taken = {FileSystem.class, Path.class, Configuration.class};
      Method open = find(WALFactory.class, taken, "createStreamReader", "createReader");
      Method key = WAL.Entry.class.getMethod("getKey");
      Method edit = WAL.Entry.class.getMethod("getEdit");
      editType = edit.getReturnType();
      next = toHandle(open.getReturnType().getMethod("next"), Object.class);
      getKey = toHandle(key, Object.class);
      getEdit = toHandle(edit, Object.class);
      getTable = toHandle(find(key.getReturnType(), new Class<?>[0], "getTableName", "getTablename"), TableName.class);
      getRegionName = toHandle(key.getReturnType().getMethod("getEncodedRegionName"), byte[].class);
      getWriteTime = toHandle(key.getReturnType().getMethod("getWriteTime"), long.class);
      // On 1.x, `getSequenceId` waits until a server has assigned the ID, which never happens to a key that was read.
      getSequenceId = toHandle(find(key.getReturnType(), new Class<?>[0], "getLogSeqNum", "getSequenceId"), long.class);
      getClusterIds = toHandle(key.getReturnType().getMethod("getClusterIds"), List.class);
      isMetaEdit = toHandle(editType.getMethod("isMetaEdit"), boolean.class);
      getCells = toHandle(editType.getMethod("getCells"), List.class);
      reader = open(open, stream.asFileSystem(), wal, from, conf);
    } catch (ReflectiveOperationException error) {
      stream.requireRead();
      IOException told = toIOException(error);
      if (stream.isAtEnd()) throw new EOFException(wal + " ends within its header: " + told);
      throw told;
    }
  }

  /** False behind the last one, also of a file that was cut off. */
  @SuppressWarnings("unchecked")
  public boolean next() throws IOException {
    try {
      Object entry = (Object) next.invokeExact((Object) reader);
      if (entry != null) {
        whole = (WAL.Entry) entry;
        Object key = (Object) getKey.invokeExact(entry);
        Object edit = (Object) getEdit.invokeExact(entry);
        table = (TableName) getTable.invokeExact(key);
        region = (byte[]) getRegionName.invokeExact(key);
        writtenMs = (long) getWriteTime.invokeExact(key);
        sequenceId = (long) getSequenceId.invokeExact(key);
        clusterIds = (List<UUID>) getClusterIds.invokeExact(key);
        cells = (List<Cell>) getCells.invokeExact(edit);
        isMarker = (boolean) isMetaEdit.invokeExact(edit);
        return true;
      }
    } catch (Throwable error) {
      stream.requireRead();
      // An entry that is only cut off may be another error too (HB103).
      if (!(error instanceof EOFException) && !stream.isAtEnd()) throw toIOException(error);
    }
    stream.requireRead();
    return false;
  }

  /** HBase's reader takes a damaged entry for the end of the file (HB103). A trailer says where the entries really end. */
  void requireNoneFrom(long stoppedAt) throws IOException {
    byte[] last = new byte[Integer.BYTES + COMPLETE.length];
    long lastAt = stream.length() - last.length;
    if (lastAt <= stoppedAt) return;
    stream.readFully(lastAt, last);
    if (!Bytes.equals(Bytes.tail(last, COMPLETE.length), COMPLETE)) return;
    long trailerAt = lastAt - Bytes.toInt(last);
    if (stoppedAt < trailerAt) throw new IOException(wal + " has a damaged entry at byte " + stoppedAt + " of " + trailerAt);
  }

  /** What a marker says, by a static getter of HBase's class of edits; null for one of another kind. */
  public Object describe(Cell marker, String getter) throws IOException {
    try {
      return editType.getMethod(getter, Cell.class).invoke(null, marker);
    } catch (ReflectiveOperationException error) {
      throw toIOException(error);
    }
  }

  /** How many files were bulk-loaded, by a marker of it; 0 for every other one. */
  public int countLoaded(Cell marker) throws IOException {
    Object load = describe(marker, "getBulkLoadDescriptor");
    return load == null ? 0 : countFiles(load);
  }

  /** The store files that the descriptor of a bulk load or of a region event lists. */
  public static int countFiles(Object descriptor) throws IOException {
    int count = 0;
    for (Object store : (List<?>) get(descriptor, "getStoresList")) count += (int) get(store, "getStoreFileCount");
    return count;
  }

  public static boolean isOpening(Object event) throws IOException {
    return "REGION_OPEN".equals(get(event, "getEventType").toString());
  }

  /** The encoded name of the region of a marker. */
  public static String getRegion(Object event) throws IOException {
    return (String) get(get(event, "getEncodedRegionName"), "toStringUtf8");
  }

  public static Object get(Object owner, String getter) throws IOException {
    try {
      return owner.getClass().getMethod(getter).invoke(owner);
    } catch (ReflectiveOperationException error) {
      throw toIOException(error);
    }
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }

  /** From 2.6 on a reader cannot seek, but begin anywhere. */
  private static Closeable open(Method open, FileSystem files, Path wal, long from, Configuration conf)
      throws ReflectiveOperationException {
    if (from > 0 && open.getName().equals("createStreamReader")) {
      Class<?>[] taken = {FileSystem.class, Path.class, Configuration.class, long.class};
      return (Closeable) WALFactory.class.getMethod(open.getName(), taken).invoke(null, files, wal, conf, from);
    }
    Closeable reader = (Closeable) open.invoke(null, files, wal, conf);
    if (from > 0) open.getReturnType().getMethod("seek", long.class).invoke(reader, from);
    return reader;
  }

  static Method find(Class<?> owner, Class<?>[] taken, String name, String older) throws NoSuchMethodException {
    try {
      return owner.getMethod(name, taken);
    } catch (NoSuchMethodException error) {
      return owner.getMethod(older, taken);
    }
  }

  private static MethodHandle toHandle(Method method, Class<?> result) throws IllegalAccessException {
    return MethodHandles.publicLookup().unreflect(method).asType(MethodType.methodType(result, Object.class));
  }

  private static IOException toIOException(Throwable error) {
    Throwable cause = error instanceof InvocationTargetException ? error.getCause() : error;
    if (cause instanceof Error) throw (Error) cause;
    return cause instanceof IOException ? (IOException) cause : new IOException(cause);
  }
}
