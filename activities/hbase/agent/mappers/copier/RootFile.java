package temporalhbase.copier;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.io.FileLink;

import temporalhbase.LinkedFile;
import temporalhbase.Pace;
import temporalhbase.Tally;

/** A store file in one root, with what it should hold. */
final class RootFile {
  /** The order in which HBase looks for a file, so the first one is the one that clients get. */
  static final String[] LIVE_PLACES = {"data", ".tmp/data", "mobdir/data", "archive/data"};
  /** We write into the archive. Snapshots that someone else has exported may have their files elsewhere. */
  static final String[] EXPORTED_PLACES = {"archive/data", "data", "mobdir/data"};
  private static final String ARCHIVE = "archive/data";

  final FileSystem files;
  final Path archived;
  private final FileLink link;
  private final Wanted wanted;

  /** One line of the copier's input. */
  static final class Wanted {
    final String path;
    final long bytes;
    /** null if no backup has recorded it. */
    final String sha256;
    final boolean skipsContent;

    Wanted(String line, boolean skipsContent) {
      this.skipsContent = skipsContent;
      String[] fields = line.split("\t");
      path = fields[0];
      bytes = Long.parseLong(fields[1]);
      sha256 = fields.length > 2 ? fields[2] : null;
    }
  }

  static final class Reading {
    /** null if the file is what was wanted. */
    String flaw;
    String sha256;
  }

  RootFile(FileSystem files, Path root, String[] places, Wanted wanted) throws IOException {
    if (!wanted.path.startsWith(ARCHIVE + "/")) throw new IOException("not a store file of an archive: " + wanted.path);
    List<Path> paths = new ArrayList<>();
    for (String place : places) paths.add(new Path(root, place + wanted.path.substring(ARCHIVE.length())));
    this.files = files;
    this.wanted = wanted;
    archived = files.makeQualified(new Path(root, wanted.path));
    link = new FileLink(paths);
  }

  /** @return null if it is in none of its places. */
  FileStatus find() throws IOException {
    try {
      return link.getFileStatus(files);
    } catch (FileNotFoundException absent) {
      return null;
    }
  }

  boolean isOnHdfs() {
    return "hdfs".equals(files.getUri().getScheme());
  }

  boolean isArchived(FileStatus found) {
    return found.getPath().toUri().getPath().equals(archived.toUri().getPath());
  }

  /**
   * Reads the file whole. A compaction may move it meanwhile, and the link follows.
   *
   * @param copy gets the bytes, unless it is null.
   */
  Reading read(OutputStream copy, byte[] buffer, Pace pace) throws IOException {
    Reading reading = new Reading();
    Tally tally = new Tally(copy);
    BlockChecks blocks = new BlockChecks();
    boolean isWriting = false;
    try (InputStream in = link.open(files)) {
      for (int count; (count = in.read(buffer)) >= 0; pace.pass(count)) {
        blocks.update(buffer, count);
        isWriting = true;
        tally.write(buffer, 0, count);
        isWriting = false;
      }
    } catch (IOException error) {
      if (isWriting || !LinkedFile.isDamage(error)) throw error;
      reading.flaw = error instanceof FileNotFoundException ? "is missing" : "cannot be read";
      return reading;
    }
    reading.sha256 = tally.sha256();
    if (tally.bytes() != wanted.bytes) reading.flaw = "has " + tally.bytes() + " bytes instead of " + wanted.bytes;
    else if (wanted.skipsContent) return reading;
    else if (wanted.sha256 != null && !wanted.sha256.equals(reading.sha256)) reading.flaw = "does not hold what was recorded";
    else reading.flaw = blocks.findFlaw();
    return reading;
  }
}
