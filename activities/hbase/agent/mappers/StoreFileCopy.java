package temporalhbase;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.io.HFileLink;
import org.apache.hadoop.util.Progressable;

/**
 * Copies a store file from one root into the archive of another, as ExportSnapshot does: under its final name, and not if a file
 * of its length is there. HBase's cleaner would delete a draft. For StoreFileCopies and snapshot_files.rb.
 */
public final class StoreFileCopy {
  private final Configuration conf;
  private final String owner;
  private final long bandwidthMb;
  private final Progressable progress;

  /**
   * @param conf its hbase.rootdir is the root of the original.
   * @param owner gets the copy and its new folders; null for the owner of the original.
   * @param bandwidthMb MB in a second, or 0 for no limit.
   */
  public StoreFileCopy(Configuration conf, String owner, long bandwidthMb, Progressable progress) {
    this.conf = conf;
    this.owner = owner;
    this.bandwidthMb = bandwidthMb;
    this.progress = progress;
  }

  /** @return the bytes that were copied, which is 0 if the file was there. */
  public long make(HFileLink link, Path to) throws IOException {
    FileSystem source = new Path(conf.get("hbase.rootdir")).getFileSystem(conf);
    FileStatus original = link.getFileStatus(source);
    long bytes = original.getLen();
    FileSystem target = to.getFileSystem(conf);
    if (target.exists(to) && target.getFileStatus(to).getLen() == bytes) {
      if (owner != null) target.setOwner(to, owner, null);
      return 0;
    }
    write(original, to, out -> {
      try (InputStream in = link.open(source)) {
        copy(in, out);
      }
      return true;
    });
    return bytes;
  }

  public interface Content {
    /** @return false if what it has written must not stay. */
    boolean writeTo(OutputStream out) throws IOException;
  }

  /** Writes a file with the length and the rights of its original. @return what the content has answered. */
  public boolean write(FileStatus original, Path to, Content content) throws IOException {
    FileSystem target = to.getFileSystem(conf);
    makeFolder(target, to.getParent());
    boolean isWanted;
    try (OutputStream copy = create(target, to, original)) {
      isWanted = content.writeTo(copy);
    }
    if (!isWanted) {
      target.delete(to, false);
      return false;
    }
    FileStatus copied = target.getFileStatus(to);
    if (copied.getLen() != original.getLen()) throw new IOException(to + " does not have " + original.getLen() + " bytes");
    keepRights(target, copied, original);
    if (owner != null) target.setOwner(to, owner, null);
    return true;
  }

  /** The upload of a large file reports that the task is alive. */
  private OutputStream create(FileSystem files, Path path, FileStatus original) throws IOException {
    return files.create(
        path, original.getPermission(), true, 65536, files.getDefaultReplication(path), files.getDefaultBlockSize(path), progress);
  }

  /** As in ExportSnapshot, a refusal is no failure: only a superuser may give a file away. */
  private static void keepRights(FileSystem files, FileStatus copy, FileStatus original) {
    try {
      if (!original.getPermission().equals(copy.getPermission())) files.setPermission(copy.getPath(), original.getPermission());
      boolean isSame = original.getOwner().equals(copy.getOwner()) && original.getGroup().equals(copy.getGroup());
      boolean isKnown = !original.getOwner().isEmpty() && !original.getGroup().isEmpty();
      if (isKnown && !isSame) files.setOwner(copy.getPath(), original.getOwner(), original.getGroup());
    } catch (IOException refusal) {
      System.err.println(copy.getPath() + " does not get the rights of its original: " + refusal.getMessage());
    }
  }

  /** HBase writes into these folders when it clones the file. */
  private void makeFolder(FileSystem files, Path folder) throws IOException {
    if (owner == null || files.exists(folder)) return;
    makeFolder(files, folder.getParent());
    files.mkdirs(folder);
    files.setOwner(folder, owner, null);
  }

  private void copy(InputStream in, OutputStream out) throws IOException {
    byte[] buffer = new byte[1 << 20];
    Pace pace = new Pace(bandwidthMb, progress);
    for (int count; (count = in.read(buffer)) >= 0; pace.pass(count)) out.write(buffer, 0, count);
  }
}
