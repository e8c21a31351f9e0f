package temporalhbase;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;

/** Plain gzip, which needs no codec on any node, and which `zcat` reads in ten years too. */
final class Gzip {
  private static final int BUFFER_BYTES = 1 << 16;

  private Gzip() {}

  static boolean isNameOf(Path path) {
    return path.getName().endsWith(".gz");
  }

  /** The quickest level: a tick that is slower than the writes fills the disk of the cluster. */
  static OutputStream compress(OutputStream out) throws IOException {
    return new GZIPOutputStream(out, BUFFER_BYTES) {
      {
        def.setLevel(Deflater.BEST_SPEED);
      }
    };
  }

  /** @return the field that tells of the file itself. */
  static String expand(Path path, OutputStream out, Configuration conf, Pace pace) throws IOException {
    Tally stored = new Tally(null);
    CopiedStream file = new CopiedStream(path.getFileSystem(conf), path, stored);
    try (InputStream in = new GZIPInputStream(file.open(), BUFFER_BYTES)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count; (count = in.read(buffer)) >= 0; pace.pass(count)) out.write(buffer, 0, count);
      while (file.copyOn()) pace.pass(0);
      return tell(stored);
    } finally {
      file.release();
    }
  }

  static String tell(Tally stored) {
    return "\"gzip\":{" + stored.tell() + "}";
  }
}
