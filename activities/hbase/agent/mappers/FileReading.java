package temporalhbase;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;

/** One pass over a closed file: copies it, digests it, and learns what is in it if it is a WAL. */
final class FileReading implements Closeable {
  private static final int STEP_BYTES = 1 << 20;

  private final Tally copied;
  private final CopiedStream stream;
  private final WalRange range = new WalRange();
  private final boolean isWal;
  /** null behind the last entry. */
  private WalEntries entries;

  /** @param copy may be null. */
  FileReading(Path path, OutputStream copy, boolean isWal, Configuration conf) throws IOException {
    this.isWal = isWal;
    copied = new Tally(copy);
    stream = new CopiedStream(path.getFileSystem(conf), path, copied);
    boolean isOpen = false;
    try {
      if (isWal) entries = open(path, conf);
      else stream.open();
      isOpen = true;
    } finally {
      if (!isOpen) stream.release();
    }
  }

  /** About a megabyte; false when all was read. */
  boolean readOn() throws IOException {
    long until = stream.getPos() + STEP_BYTES;
    while (entries != null && stream.getPos() < until) {
      if (entries.next()) range.add(entries);
      else endEntries();
    }
    return entries != null || stream.copyOn();
  }

  long bytes() {
    return copied.bytes();
  }

  /** Fields of an object in JSON. To be asked once. */
  String tell() throws IOException {
    return isWal ? copied.tell() + "," + range.tell() : copied.tell();
  }

  @Override
  public void close() throws IOException {
    if (entries != null) entries.close();
    stream.release();
  }

  /** null for one that ends within its header: nothing was ever acknowledged in it. */
  private WalEntries open(Path path, Configuration conf) throws IOException {
    try {
      return new WalEntries(stream, path, 0, conf);
    } catch (EOFException end) {
      return null;
    }
  }

  private void endEntries() throws IOException {
    entries.close();
    entries = null;
  }
}
