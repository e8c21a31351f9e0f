package temporalhbase;

import java.io.IOException;
import java.io.OutputStream;

import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Each byte that is read is copied once, in order. */
final class CopiedStream extends WatchedStream {
  private final OutputStream copy;
  private long copied;

  CopiedStream(FileSystem files, Path path, OutputStream copy) {
    super(files, path);
    this.copy = copy;
  }

  /** Goes on where the last byte was copied, whatever was read since. False at the end. */
  boolean copyOn() throws IOException {
    seek(copied);
    return fill();
  }

  @Override
  void see(byte[] read, int count, long from) throws IOException {
    // Of a file above 4 GB its reader may be farther ahead than an `int` can tell.
    long known = copied - from;
    if (known < 0 || known >= count) return;
    copy.write(read, (int) known, count - (int) known);
    copied = from + count;
  }
}
