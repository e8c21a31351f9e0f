package temporalhbase;

import java.io.BufferedOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.Progressable;

/**
 * Copies one file to a name that does not exist, whole or not at all, and tells what was copied, as JSON. A copy that is
 * there already is read instead. For wal_archive.rb and WalCopies.
 */
public final class FileCopy {
  private static final int BUFFER_BYTES = 1 << 20;

  private final Configuration conf;
  private final Path from;
  private final Path to;
  private final FileSystem files;
  private final Progressable progress;
  private long bytes = -1;
  private long bandwidthMb;
  private Path drafts;
  /** null unless it is a WAL. */
  private Set<String> tables;

  public FileCopy(Configuration conf, String from, String to, Progressable progress) throws IOException {
    this.conf = conf;
    this.from = new Path(from);
    this.to = new Path(to);
    this.progress = progress;
    files = this.to.getFileSystem(conf);
    drafts = this.to.getParent();
  }

  /** Fails when it has another length. */
  public FileCopy ofBytes(long bytes) {
    this.bytes = bytes;
    return this;
  }

  /** Reads at most this many MB in a second, or without a limit for 0. */
  public FileCopy limitedTo(long bandwidthMb) {
    this.bandwidthMb = bandwidthMb;
    return this;
  }

  /**
   * Keeps only the entries of these tables, tells what they are, and follows the WAL when it moves. If the copy's name ends in
   * .gz, it is compressed.
   */
  public FileCopy ofWal(String[] tables) {
    this.tables = new HashSet<>(Arrays.asList(tables));
    return this;
  }

  /** Where it is until it is whole, on the file system of the copy; beside it otherwise. */
  public FileCopy draftedIn(String folder) {
    drafts = new Path(folder);
    return this;
  }

  public String make() throws IOException {
    String created = files.exists(to) ? null : copy();
    return created == null ? "{\"created\":false," + readCopy() + "}" : "{\"created\":true," + created + "}";
  }

  /** null when somebody else was first. A WAL that moves away in the middle is looked for again. */
  private String copy() throws IOException {
    for (int look = 1;; look++) {
      try {
        return publish(tables == null ? from : WalPlaces.find(from, conf));
      } catch (FileNotFoundException error) {
        WalPlaces.waitForMove(look, error);
      }
    }
  }

  /**
   * A rename never overwrites on HDFS (HB79), elsewhere only what is the same, since a draft that has its name is whole. So
   * it is on object stores, where a rename is a copy: one that is closed too early there has a name all the same.
   */
  private String publish(Path found) throws IOException {
    Path draft = new Path(drafts, "." + to.getName() + "." + UUID.randomUUID());
    files.mkdirs(drafts);
    try {
      String told;
      try (OutputStream out = files.create(draft, false)) {
        told = write(found, out);
      }
      files.mkdirs(to.getParent());
      if (rename(draft)) return told;
      if (files.exists(to)) return null;
      throw new IOException("cannot rename " + draft + " to " + to);
    } finally {
      files.delete(draft, false);
    }
  }

  /** S3A throws where other file systems answer false. */
  private boolean rename(Path draft) throws IOException {
    try {
      return files.rename(draft, to);
    } catch (FileAlreadyExistsException taken) {
      return false;
    }
  }

  private String write(Path found, OutputStream out) throws IOException {
    if (tables == null) return readWhole(found, out);
    if (!Gzip.isNameOf(to)) return writeWal(found, out);
    Tally stored = new Tally(out);
    String told;
    try (OutputStream compressing = Gzip.compress(stored)) {
      told = writeWal(found, compressing);
    }
    return told + "," + Gzip.tell(stored);
  }

  private String writeWal(Path found, OutputStream out) throws IOException {
    Tally plain = new Tally(out);
    OutputStream buffered = new BufferedOutputStream(plain, BUFFER_BYTES);
    WalRange range = new WalFilter(conf, tables, progress).copy(found, bytes, buffered);
    buffered.flush();
    return plain.tell() + "," + range.tell();
  }

  private String readCopy() throws IOException {
    if (tables == null) return readWhole(to, null);
    try (LocalWal local = new LocalWal(conf, System.getProperty("java.io.tmpdir"))) {
      local.fetch(to, new Pace(0, progress));
      return local.describe(progress);
    }
  }

  private String readWhole(Path path, OutputStream copy) throws IOException {
    Tally tally = new Tally(copy);
    read(path, tally, conf, new Pace(bandwidthMb, progress));
    if (bytes >= 0 && bytes != tally.bytes()) throw new IOException(path + " has " + tally.bytes() + " bytes, not " + bytes);
    return tally.tell();
  }

  static void read(Path path, OutputStream out, Configuration conf, Pace pace) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = path.getFileSystem(conf).open(path)) {
      for (int count; (count = in.read(buffer)) >= 0; pace.pass(count)) out.write(buffer, 0, count);
    }
  }
}
