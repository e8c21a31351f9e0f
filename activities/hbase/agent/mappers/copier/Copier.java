package temporalhbase.copier;

import java.io.IOException;
import java.util.Map;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.Progressable;

import temporalhbase.Pace;
import temporalhbase.StoreFileCopy;
import temporalhbase.copier.RootFile.Reading;
import temporalhbase.copier.RootFile.Wanted;

/**
 * Copies the store files of backups and restores, and checks each byte on its way (H43). copier-verbs.ts describes the route, the
 * lines of the input, and the outcomes.
 */
public final class Copier {
  private static final int MAX_WHY_LETTERS = 600;
  private static final String[] ARCHIVE_ALONE = {"archive/data"};

  private final Configuration conf;
  private final Map<String, String> route;
  private final Path fromRoot;
  /** null if the files are only read. */
  private final Path toRoot;
  private final StoreFileCopy writer;
  private final Pace pace;
  private final byte[] buffer = new byte[1 << 20];

  public Copier(Configuration conf, Map<String, String> route, Progressable progress) {
    this.conf = conf;
    this.route = route;
    fromRoot = new Path(route.get("from"));
    toRoot = route.containsKey("to") ? new Path(route.get("to")) : null;
    writer = new StoreFileCopy(conf, route.get("owner"), 0, progress);
    pace = new Pace(Long.parseLong(route.get("bandwidthMb")), progress);
  }

  /** @return a line for each line of the input. */
  public String run(String lines) throws IOException {
    StringBuilder outcomes = new StringBuilder();
    for (String line : lines.split("\n")) {
      Wanted wanted = new Wanted(line, route.containsKey("skipsContent"));
      outcomes.append(wanted.path).append('\t').append(attempt(wanted)).append('\n');
    }
    return outcomes.toString();
  }

  /** An error of one file must not fail the other tables. But if a whole storage is down, every further file would time out. */
  private String attempt(Wanted wanted) throws IOException {
    try {
      return handle(wanted);
    } catch (IOException error) {
      if (Thread.currentThread().isInterrupted()) throw error;
      fromRoot.getFileSystem(conf).exists(fromRoot);
      if (toRoot != null) toRoot.getFileSystem(conf).exists(toRoot);
      String why = error.toString().replaceAll("\\s+", " ");
      return "failed\t" + why.substring(0, Math.min(why.length(), MAX_WHY_LETTERS));
    }
  }

  private String handle(Wanted wanted) throws IOException {
    RootFile original = open(fromRoot, isLive("from") ? RootFile.LIVE_PLACES : RootFile.EXPORTED_PLACES, wanted);
    if (toRoot == null) return tell("present", read(original));
    RootFile used = open(toRoot, isLive("to") ? RootFile.LIVE_PLACES : ARCHIVE_ALONE, wanted);
    RootFile copy = open(toRoot, ARCHIVE_ALONE, wanted);
    FileStatus found = used.find();
    if (found == null) return tell("copied", write(original, copy));

    Reading there = read(used);
    // Sound blocks alone do not show that a file of a backup root is the one of this cluster.
    boolean isProven = wanted.sha256 != null || isLive("to");
    if (there.flaw == null && isProven && !route.containsKey("readsOriginals")) return tell("present", there);
    // Nothing is overwritten before the original is known to be sound, since the copy may be the last good one (H56).
    Reading first = read(original);
    if (first.flaw != null) return (there.flaw == null ? "damaged\t" : "both-damaged\t") + first.flaw;
    if (there.flaw == null) return first.sha256.equals(there.sha256) ? tell("present", there) : "different\tdiffers from its original";

    Reading written = write(original, copy);
    if (written.flaw != null || used.isArchived(found)) return tell("replaced", written);
    if (!route.containsKey("repairs")) return "shadowed\t" + there.flaw;
    moveOver(copy, found.getPath(), used);
    return tell("replaced", written);
  }

  private Reading write(RootFile original, RootFile copy) throws IOException {
    return write(original, copy.archived, copy);
  }

  /** @param readBack finds the file at `to`. HDFS has checked each packet of it, and other storages promise less. */
  private Reading write(RootFile original, Path to, RootFile readBack) throws IOException {
    FileStatus status = original.find();
    if (status == null) return read(original);
    Reading[] passed = new Reading[1];
    boolean isWhole = writer.write(status, to, out -> {
      passed[0] = original.read(out, buffer, pace);
      return passed[0].flaw == null;
    });
    if (!isWhole || readBack.isOnHdfs()) return passed[0];
    if (passed[0].sha256.equals(read(readBack).sha256)) return passed[0];
    throw new IOException(to + " does not hold what was written");
  }

  /** A crash must leave either file in the store, since HBase takes a missing one for compacted. In a bucket a file appears whole. */
  private void moveOver(RootFile good, Path damaged, RootFile used) throws IOException {
    if (good.isOnHdfs())
      FileContext.getFileContext(good.files.getUri(), conf).rename(good.archived, damaged, Options.Rename.OVERWRITE);
    else if (write(good, damaged, used).flaw != null)
      throw new IOException(good.archived + " has changed since it was written");
  }

  private Reading read(RootFile file) throws IOException {
    return file.read(null, buffer, pace);
  }

  private RootFile open(Path root, String[] places, Wanted wanted) throws IOException {
    return new RootFile(root.getFileSystem(conf), root, places, wanted);
  }

  private boolean isLive(String side) {
    return side.equals(route.get("live"));
  }

  private static String tell(String outcome, Reading reading) {
    return reading.flaw == null ? outcome + "\t" + reading.sha256 : "damaged\t" + reading.flaw;
  }
}
