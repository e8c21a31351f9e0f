package temporalhbase;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Set;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.Progressable;

/**
 * Copies the entries and markers of some tables into a WAL that HBase's tools read (H114). An entry is a range of bytes that
 * stands alone, so it keeps its codec and its encryption. Only in a compressed WAL it does not (HB275).
 */
final class WalFilter {
  private static final int REPORT_ENTRIES = 1000;
  /** The length of an empty trailer, and the mark of a complete file. */
  private static final byte[] TRAILER = {0, 0, 0, 0, 'L', 'A', 'W', 'P'};

  private final Configuration conf;
  private final Set<String> tables;
  private final Progressable progress;
  private final Undecided undecided = new Undecided();
  private final WalRange range = new WalRange();

  WalFilter(Configuration conf, Set<String> tables, Progressable progress) {
    this.conf = conf;
    this.tables = tables;
    this.progress = progress;
  }

  /**
   * @param bytes the length that the WAL must have, or -1.
   * @return what the copy holds.
   */
  WalRange copy(Path wal, long bytes, OutputStream out) throws IOException {
    CopiedStream stream = new CopiedStream(wal.getFileSystem(conf), wal, undecided);
    try (WalEntries entries = open(stream, wal)) {
      if (bytes >= 0 && bytes != stream.length()) throw new IOException(wal + " has " + stream.length() + " bytes, not " + bytes);
      if (entries == null) return range;
      ByteArrayOutputStream header = new ByteArrayOutputStream();
      undecided.pass(stream.getPos(), header);
      // Before 2.6 a reader accepts a header that was cut off, but not with a trailer behind it.
      if (stream.isAtEnd()) {
        header.writeTo(out);
        return range;
      }
      try (WalRewriter rewriter = WalRewriter.openIfCompressed(header.toByteArray(), out, conf)) {
        if (rewriter == null) header.writeTo(out);
        copyEntries(stream, entries, rewriter, out);
        if (rewriter == null) out.write(TRAILER);
      }
      return range;
    } finally {
      stream.release();
    }
  }

  /** The rest of an entry that a crash has cut off is left out, since it may be of any table. */
  private void copyEntries(CopiedStream stream, WalEntries entries, WalRewriter rewriter, OutputStream out) throws IOException {
    long end = stream.getPos();
    for (long count = 0; entries.next(); count++) {
      if (count % REPORT_ENTRIES == 0) progress.progress();
      end = stream.getPos();
      boolean isKept = tables.contains(entries.table.getNameAsString());
      undecided.pass(end, isKept && rewriter == null ? out : null);
      if (!isKept) continue;
      range.add(entries);
      if (rewriter != null) rewriter.append(entries.whole);
    }
    entries.requireNoneFrom(end);
  }

  /** null for one that ends within its header: nothing was ever acknowledged in it. */
  private WalEntries open(CopiedStream stream, Path wal) throws IOException {
    // The reader of encrypted WALs skips the first bytes, which the copy needs.
    stream.open();
    stream.copyOn();
    try {
      return new WalEntries(stream, wal, 0, conf);
    } catch (EOFException end) {
      return null;
    }
  }

  /** The bytes that the reader has fetched, until it is known whose entry they belong to. */
  private static final class Undecided extends OutputStream {
    private byte[] held = new byte[0];
    private int from;
    private int to;
    /** Where `from` is in the file. */
    private long position;

    @Override
    public void write(int one) {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] read, int offset, int count) {
      System.arraycopy(held, from, held, 0, to - from);
      to -= from;
      from = 0;
      if (to + count > held.length) held = Arrays.copyOf(held, 2 * (to + count));
      System.arraycopy(read, offset, held, to, count);
      to += count;
    }

    /** @param out gets the bytes before this position, or null to drop them. */
    void pass(long until, OutputStream out) throws IOException {
      long count = until - position;
      if (count < 0 || count > to - from) throw new IOException("the reader of the WAL has jumped to byte " + until);
      if (out != null) out.write(held, from, (int) count);
      from += (int) count;
      position = until;
    }
  }
}
