package temporalhbase;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.Progressable;

/** An archived WAL as a plain file on this host. HBase's reader seeks, which it cannot in a compressed one. */
public final class LocalWal implements Closeable {
  private final Configuration conf;
  private final File file;
  private Tally plain;
  private String stored = "";

  /** @param folder where the file is until it is closed. Only its user can read it. */
  public LocalWal(Configuration conf, String folder) throws IOException {
    this.conf = conf;
    file = Files.createTempFile(new File(folder).getAbsoluteFile().toPath(), "temporal-hbase", ".wal").toFile();
  }

  /** @return what was fetched, expanded. */
  public Tally fetch(Path archived, Pace pace) throws IOException {
    try (OutputStream out = Files.newOutputStream(file.toPath())) {
      plain = new Tally(out);
      if (Gzip.isNameOf(archived)) stored = "," + Gzip.expand(archived, plain, conf, pace);
      else FileCopy.read(archived, plain, conf, pace);
      return plain;
    }
  }

  public WalReading open() {
    return new WalReading(conf, new Path(file.toURI()), 0);
  }

  /** As fields of an object in JSON. */
  String describe(Progressable progress) throws IOException {
    WalRange range = new WalRange();
    try (WalReading reading = open()) {
      while (reading.next(progress)) range.add(reading.entry());
    }
    return plain.tell() + "," + range.tell() + stored;
  }

  @Override
  public void close() throws IOException {
    Files.delete(file.toPath());
  }
}
