package temporalhbase;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Writer;
import java.util.concurrent.locks.LockSupport;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.io.HFileLink;

/**
 * Copies a store file from one root into the archive of another, as ExportSnapshot does: under its final name, and not if a file
 * of its length is there. HBase's cleaner would delete a draft. The word is its path; the file has the bytes that were copied.
 */
public final class StoreFileCopies extends TaskMapper {
  @Override
  protected void run(String name, String[] words, Writer out, Context context) throws IOException {
    Configuration conf = new Configuration(context.getConfiguration());
    String from = conf.get(PREFIX + "from");
    conf.set("hbase.rootdir", from);
    FileSystem source = new Path(from).getFileSystem(conf);
    HFileLink link = FileDigests.toLink(words[0], conf);
    FileStatus original = link.getFileStatus(source);
    long bytes = original.getLen();
    Path to = new Path(conf.get(PREFIX + "to"), words[0]);
    FileSystem target = to.getFileSystem(conf);
    String owner = conf.get(PREFIX + "owner");
    boolean isThere = target.exists(to) && target.getFileStatus(to).getLen() == bytes;
    if (!isThere) {
      makeFolder(target, to.getParent(), owner);
      try (InputStream in = link.open(source); OutputStream copy = create(target, to, original, context)) {
        copy(in, copy, conf.getLong(PREFIX + "bandwidthMb", 0), context);
      }
      FileStatus copied = target.getFileStatus(to);
      if (copied.getLen() != bytes) throw new IOException(to + " does not have " + bytes + " bytes");
      keepRights(target, copied, original);
    }
    if (owner != null) target.setOwner(to, owner, null);
    out.write(String.valueOf(isThere ? 0 : bytes));
  }

  /** The upload of a large file reports that the task is alive. */
  private static OutputStream create(FileSystem files, Path path, FileStatus original, Context context) throws IOException {
    return files.create(
        path, original.getPermission(), true, 65536, files.getDefaultReplication(path), files.getDefaultBlockSize(path), context);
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
  private static void makeFolder(FileSystem files, Path folder, String owner) throws IOException {
    if (owner == null || files.exists(folder)) return;
    makeFolder(files, folder.getParent(), owner);
    files.mkdirs(folder);
    files.setOwner(folder, owner, null);
  }

  private static void copy(InputStream in, OutputStream out, long bandwidthMb, Context context) throws IOException {
    byte[] buffer = new byte[1 << 20];
    long startedNanos = System.nanoTime();
    long bytes = 0;
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      out.write(buffer, 0, count);
      bytes += count;
      context.progress();
      if (bandwidthMb > 0) LockSupport.parkNanos(startedNanos + (long) (1e9 * bytes / (bandwidthMb << 20)) - System.nanoTime());
    }
  }
}
