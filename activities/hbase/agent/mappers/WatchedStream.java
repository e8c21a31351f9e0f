package temporalhbase;

import java.io.EOFException;
import java.io.IOException;

import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.Path;

/**
 * A file for a reader that seeks as it likes, and may take an error for the end of the file (HB103): the first one is
 * remembered. Whoever reads in small pieces is served from memory.
 */
class WatchedStream extends FSInputStream {
  private static final int BUFFER_BYTES = 1 << 20;
  /** Behind a seek: a header or a trailer is short. */
  private static final int FIRST_BYTES = 1 << 16;

  private final FileSystem files;
  private final Path path;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private FSDataInputStream file;
  private long length;
  private long bufferAt = -1;
  private int buffered;
  private long at;
  private IOException failure;

  WatchedStream(FileSystem files, Path path) {
    this.files = files;
    this.path = path;
  }

  /** Sees what was read, in any order, and some of it again. */
  void see(byte[] read, int count, long from) throws IOException {}

  /** Opens the file if nobody has yet. */
  final FSDataInputStream open() throws IOException {
    at = 0;
    if (file != null) return new FSDataInputStream(this);
    long told = files.getFileStatus(path).getLen();
    FSDataInputStream opened = files.open(path);
    try {
      // HDFS does not tell the length of one that is being written, but reads to where it was synced. Local files know
      // what is available only when something was read.
      length = refuses(opened, told) || opened.read() < 0 ? told : told + 1 + opened.available();
      file = opened;
    } finally {
      if (file == null) opened.close();
    }
    return new FSDataInputStream(this);
  }

  /** For whoever opens files by itself, more than once if it likes. */
  final FileSystem asFileSystem() {
    return new FilterFileSystem(files) {
      @Override
      public FSDataInputStream open(Path ignored, int bufferBytes) throws IOException {
        return WatchedStream.this.open();
      }
    };
  }

  /** To be asked of a reader that has come to an end, or has failed: this is the reason, if there was one. */
  final void requireRead() throws IOException {
    if (failure != null) throw failure;
  }

  /** As it was when the file was opened. */
  final long length() {
    return length;
  }

  /** Everything was read, or nothing was there to read on. */
  final boolean isAtEnd() {
    return file != null && at >= length;
  }

  /** `close` is left to readers, which may open it again. */
  final void release() throws IOException {
    if (file != null) file.close();
  }

  @Override
  public int read() throws IOException {
    if (!isBuffered() && !fill()) return -1;
    return buffer[(int) (at++ - bufferAt)] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int wanted) throws IOException {
    if (wanted == 0) return 0;
    if (!isBuffered() && !fill()) return -1;
    int count = (int) Math.min(wanted, bufferAt + buffered - at);
    System.arraycopy(buffer, (int) (at - bufferAt), into, offset, count);
    at += count;
    return count;
  }

  @Override
  public int available() {
    return (int) Math.min(Integer.MAX_VALUE, length - at);
  }

  @Override
  public void seek(long to) {
    at = to;
  }

  @Override
  public long getPos() {
    return at;
  }

  @Override
  public boolean seekToNewSource(long to) {
    return false;
  }

  @Override
  public void close() {}

  private boolean isBuffered() {
    return at >= bufferAt && at < bufferAt + buffered;
  }

  /** Some object stores do not seek to the end, since nothing is there. */
  private static boolean refuses(FSDataInputStream file, long to) throws IOException {
    try {
      file.seek(to);
      return false;
    } catch (EOFException error) {
      return true;
    }
  }

  /** Reads on from here. False at the end. */
  final boolean fill() throws IOException {
    // Where HBase looks for the header of an empty file.
    if (at > length) return false;
    try {
      if (file.getPos() != at && refuses(file, at)) {
        if (at == length) return false;
        throw new EOFException();
      }
      int count = file.read(buffer, 0, at == bufferAt + buffered ? BUFFER_BYTES : FIRST_BYTES);
      buffered = Math.max(0, count);
      bufferAt = at;
      see(buffer, buffered, bufferAt);
      return buffered > 0;
    } catch (IOException error) {
      buffered = 0;
      // Whoever reads takes that for the end of the file.
      IOException told = error instanceof EOFException ? new IOException(path + " ends before its length", error) : error;
      if (failure == null) failure = told;
      throw told;
    }
  }
}
