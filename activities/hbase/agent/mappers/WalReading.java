package temporalhbase;

import java.io.Closeable;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.util.Progressable;

/** Reads a WAL from any entry on, also one that is still written to, and follows it when it moves meanwhile. */
public final class WalReading implements Closeable {
  private static final int LOOK_ENTRIES = 1000;

  private final Configuration conf;
  private final Path wal;
  private WatchedStream stream;
  private WalEntries entries;
  private long position;
  private long count;
  private boolean hasHeader = true;
  private boolean hasNothingNew;

  /** @param from what `position` was; 0 for the first entry. */
  public WalReading(Configuration conf, Path wal, long from) {
    this.conf = conf;
    this.wal = wal;
    position = from;
  }

  /** False behind the last one. */
  public boolean next(Progressable progress) throws IOException {
    if (count % LOOK_ENTRIES == 0) progress.progress();
    for (int look = 1;; look++) {
      try {
        if (entries == null) open();
        if (!hasHeader || hasNothingNew) return false;
        long entryAt = stream.getPos();
        if (!entries.next()) {
          entries.requireNoneFrom(entryAt);
          return false;
        }
        position = stream.getPos();
        count += 1;
        return true;
      } catch (FileNotFoundException error) {
        close();
        WalPlaces.waitForMove(look, error);
      }
    }
  }

  /** What was read last. */
  public WalEntries entry() {
    return entries;
  }

  /** Behind what was read last. */
  public long position() {
    return position;
  }

  /** Entries read so far. */
  public long count() {
    return count;
  }

  /** False when it ends within its header. */
  public boolean hasHeader() {
    return hasHeader;
  }

  /** Only for a closed WAL. */
  public boolean hasTrailer() throws IOException {
    for (int look = 1;; look++) {
      Path found = WalPlaces.find(wal, conf);
      FileSystem files = found.getFileSystem(conf);
      try (FSDataInputStream file = files.open(found)) {
        long from = files.getFileStatus(found).getLen() - WalEntries.COMPLETE.length;
        byte[] last = new byte[WalEntries.COMPLETE.length];
        if (from >= 0) file.readFully(from, last);
        return Bytes.equals(last, WalEntries.COMPLETE);
      } catch (FileNotFoundException error) {
        WalPlaces.waitForMove(look, error);
      }
    }
  }

  @Override
  public void close() throws IOException {
    if (entries != null) entries.close();
    if (stream != null) stream.release();
    entries = null;
    stream = null;
  }

  private void open() throws IOException {
    Path found = WalPlaces.find(wal, conf);
    stream = new WatchedStream(found.getFileSystem(conf), found);
    try {
      hasNothingNew = position > 0 && endsByPosition();
      entries = new WalEntries(stream, found, hasNothingNew ? 0 : position, conf);
    } catch (EOFException end) {
      if (position > 0) throw new IOException(found + " is shorter than it was", end);
      hasHeader = false;
    }
  }

  /** A replica of an open WAL can be shorter than the one that was read before, and a recovery cuts all to the shortest (HB160). */
  private boolean endsByPosition() throws IOException {
    stream.open();
    stream.seek(position);
    return stream.isAtEnd();
  }
}
