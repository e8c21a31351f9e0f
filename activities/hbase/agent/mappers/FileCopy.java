package temporalhbase;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.Progressable;

/**
 * Copies one file to a name that does not exist, whole or not at all, and tells what was copied, as JSON. A copy that is
 * there already is read instead. If only one of the two names ends in .gz, it is compressed or expanded on its way: what
 * is told is of the plain one. For wal_archive.rb and WalCopies.
 */
public final class FileCopy {
  private final Configuration conf;
  private final Path from;
  private final Path to;
  private final FileSystem files;
  private final Progressable progress;
  private long bytes = -1;
  private long bandwidthMb;
  private Path drafts;
  private boolean isWal;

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

  /** Tells what is in it as well, from the same reading, and follows it when it moves. */
  public FileCopy ofWal() {
    isWal = true;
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
        return publish(isWal ? WalPlaces.find(from, conf) : from);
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

  private boolean compresses() {
    return Gzip.isNameOf(to) && !Gzip.isNameOf(from);
  }

  private String write(Path found, OutputStream out) throws IOException {
    if (Gzip.isNameOf(from) && !Gzip.isNameOf(to)) {
      Tally plain = new Tally(out);
      Gzip.expand(found, plain, conf, progress);
      requireBytes(found, plain.bytes());
      return plain.tell();
    }
    if (!compresses()) return read(found, out);
    Tally stored = new Tally(out);
    String told;
    try (OutputStream compressing = Gzip.compress(stored)) {
      told = read(found, compressing);
    }
    return told + "," + Gzip.tell(stored);
  }

  /** HBase's reader seeks, which it cannot in a compressed copy: it reads the original, which must be the same. */
  private String readCopy() throws IOException {
    if (!compresses()) return read(to, null);
    Tally plain = new Tally(null);
    String stored = Gzip.expand(to, plain, conf, progress);
    String told = read(WalPlaces.find(from, conf), null);
    if (told.startsWith(plain.tell())) return told + "," + stored;
    throw new IOException(to + " already exists with different content");
  }

  private void requireBytes(Path path, long found) throws IOException {
    if (bytes >= 0 && bytes != found) throw new IOException(path + " has " + found + " bytes, not " + bytes);
  }

  private String read(Path path, OutputStream copy) throws IOException {
    try (FileReading reading = new FileReading(path, copy, isWal, conf)) {
      long startedNanos = System.nanoTime();
      while (reading.readOn()) {
        progress.progress();
        if (bandwidthMb > 0) keepToBandwidth(reading.bytes(), startedNanos);
      }
      requireBytes(path, reading.bytes());
      return reading.tell();
    }
  }

  private void keepToBandwidth(long readBytes, long startedNanos) {
    long dueNanos = startedNanos + (long) (1e9 * readBytes / (bandwidthMb << 20));
    while (System.nanoTime() - dueNanos < 0) {
      LockSupport.parkNanos(dueNanos - System.nanoTime());
      progress.progress();
    }
  }
}
