import java.io.IOException;

import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;

/**
 * The local file system, with the error that HDFS gives an ordinary user who asks for a path below a file (HB114). It is
 * written in Java because JRuby 1.6.8 wraps only the exceptions that Java throws.
 */
public final class StrictFileSystem extends LocalFileSystem {
  @Override
  public boolean exists(Path path) throws IOException {
    Path parent = path.getParent();
    if (parent != null && pathToFile(parent).isFile()) throw new AccessControlException(parent + " (is not a directory)");
    return super.exists(path);
  }
}
