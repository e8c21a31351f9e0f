package temporalhbase;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;

import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.hbase.io.HFileLink;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.util.Progressable;

/** Reads a store file whole, wherever HBase would find it. For FileDigests and snapshot_files.rb. */
public final class LinkedFile {
  /** What HDFS says of a file whose blocks are lost or spoilt, when it has tried each copy of them. */
  private static final List<String> DAMAGED = Arrays.asList("BlockMissingException", "ChecksumException");

  private LinkedFile() {}

  /** "bytes sha256"; "0 -" for one that is missing or damaged. */
  public static String digest(HFileLink link, FileSystem files, Progressable progress) throws IOException {
    byte[] buffer = new byte[1 << 20];
    long bytes = 0;
    // HBase may move the file while it is read: its own link follows.
    try (InputStream in = link.open(files)) {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        sha.update(buffer, 0, count);
        bytes += count;
        progress.progress();
      }
      return bytes + " " + Bytes.toHex(sha.digest());
    } catch (NoSuchAlgorithmException error) {
      throw new IOException(error);
    } catch (IOException error) {
      if (isDamage(error)) return "0 -";
      throw error;
    }
  }

  /** Whether an error of a reading is about the file, and not about the way to it. */
  public static boolean isDamage(IOException error) {
    return error instanceof FileNotFoundException || DAMAGED.contains(error.getClass().getSimpleName());
  }
}
