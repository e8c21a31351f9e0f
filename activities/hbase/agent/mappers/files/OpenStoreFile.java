package temporalhbase.files;

import java.io.Closeable;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.io.HFileLink;
import org.apache.hadoop.hbase.io.hfile.CacheConfig;
import org.apache.hadoop.hbase.io.hfile.HFile;
import org.apache.hadoop.hbase.io.hfile.HFileScanner;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hbase.util.VersionInfo;

import temporalhbase.FileDigests;

/**
 * One store file, opened by its path. No region is opened: a region finds its files by listing a folder, and takes a lost folder
 * for an empty store (H95). The jar is compiled against HBase 1.7, so the calls that only HBase 2 has go by reflection.
 */
final class OpenStoreFile implements Closeable {
  private static final boolean IS_LINE_ONE = VersionInfo.getVersion().startsWith("1.");
  private static final MethodHandle GET_CELL = findGetCell();

  final FileStatus status;
  private final Configuration conf;
  private final HFile.Reader reader;

  /** @param archivePath "archive/data/namespace/table/region/family/file". The file may be wherever HBase would find it. */
  OpenStoreFile(Configuration conf, FileSystem files, String archivePath) throws IOException {
    HFileLink link = FileDigests.toLink(archivePath, conf);
    this.conf = conf;
    status = link.getFileStatus(files);
    reader = open(follow(link, files));
  }

  private HFile.Reader open(FileSystem files) throws IOException {
    if (IS_LINE_ONE) {
      Configuration uncached = new Configuration(conf);
      uncached.setFloat("hfile.block.cache.size", 0);
      return HFile.createReader(files, status.getPath(), new CacheConfig(uncached), conf);
    }
    Class<?>[] types = {FileSystem.class, Path.class, CacheConfig.class, boolean.class, Configuration.class};
    Object[] arguments = {files, status.getPath(), getDisabledCache(), true, conf};
    return (HFile.Reader) call(find(HFile.class, "createReader", types), null, arguments);
  }

  long countCells() {
    return reader.getEntries();
  }

  /** @return null if the file has no such entry. */
  byte[] readMetadata(String key) throws IOException {
    // HBase 2.3 has renamed it.
    Method getter = has("getHFileInfo") ? find(HFile.Reader.class, "getHFileInfo") : find(HFile.Reader.class, "loadFileInfo");
    return (byte[]) ((Map<?, ?>) call(getter, reader)).get(Bytes.toBytes(key));
  }

  /** @param getter a method of the reader that answers an Optional. */
  <T> T readOptional(String getter, Class<T> type) throws IOException {
    return type.cast(((Optional<?>) call(find(HFile.Reader.class, getter), reader)).orElse(null));
  }

  /** It streams, and caches no block. */
  HFileScanner openScanner() throws IOException {
    // HBase 2.5 has added the configuration.
    if (has("getScanner", boolean.class, boolean.class)) return reader.getScanner(false, false);
    Method getter = find(HFile.Reader.class, "getScanner", Configuration.class, boolean.class, boolean.class);
    return (HFileScanner) call(getter, reader, conf, false, false);
  }

  static Cell getCell(HFileScanner scanner) {
    try {
      return (Cell) GET_CELL.invokeExact(scanner);
    } catch (RuntimeException | Error error) {
      throw error;
    } catch (Throwable error) {
      throw new IllegalStateException(error);
    }
  }

  @Override
  public void close() throws IOException {
    reader.close(false);
  }

  static Method find(Class<?> owner, String name, Class<?>... types) {
    try {
      return owner.getMethod(name, types);
    } catch (NoSuchMethodException error) {
      throw new IllegalStateException("Store files are read only with the classes of HBase 2", error);
    }
  }

  static Object call(Method method, Object target, Object... arguments) throws IOException {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException error) {
      throw error.getCause() instanceof IOException ? (IOException) error.getCause() : new IOException(error.getCause());
    } catch (IllegalAccessException error) {
      throw new IllegalStateException(error);
    }
  }

  /** A compaction may move the file to the archive while it is read. The link's stream follows it there. */
  private static FileSystem follow(HFileLink link, FileSystem files) {
    return new FilterFileSystem(files) {
      @Override
      public FSDataInputStream open(Path path, int bufferBytes) throws IOException {
        return link.open(files, bufferBytes);
      }

      @Override
      public FileStatus getFileStatus(Path path) throws IOException {
        return link.getFileStatus(files);
      }

      @Override
      public Configuration getConf() {
        return files.getConf();
      }
    };
  }

  private static boolean has(String name, Class<?>... types) {
    try {
      HFile.Reader.class.getMethod(name, types);
      return true;
    } catch (NoSuchMethodException absent) {
      return false;
    }
  }

  private static Object getDisabledCache() {
    try {
      return CacheConfig.class.getField("DISABLED").get(null);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  private static MethodHandle findGetCell() {
    try {
      String getter = IS_LINE_ONE ? "getKeyValue" : "getCell";
      return MethodHandles.publicLookup().findVirtual(HFileScanner.class, getter, MethodType.methodType(Cell.class));
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }
}
