package temporalhbase;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.EnumSet;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hbase.wal.WAL;
import org.apache.hadoop.hbase.wal.WALFactory;
import org.apache.hadoop.hbase.wal.WALProvider;
import org.apache.hadoop.util.Progressable;

/** Writes entries of a compressed WAL anew, by HBase's own writer, with the codec and the encryption that its header names. */
final class WalRewriter implements Closeable {
  private static final int MAGIC_BYTES = 4;
  private static final String[] HEADERS = {
    "org.apache.hadoop.hbase.shaded.protobuf.generated.WALProtos$WALHeader", "org.apache.hadoop.hbase.protobuf.generated.WALProtos$WALHeader"
  };
  /** From 2.6 on, the usual writer encrypts. */
  private static final String SECURE_WRITER = "org.apache.hadoop.hbase.regionserver.wal.SecureProtobufLogWriter";

  private final WALProvider.Writer writer;

  /** @return null if the WAL is not compressed. */
  static WalRewriter openIfCompressed(byte[] header, OutputStream out, Configuration conf) throws IOException {
    Object parsed = parse(header, conf);
    return (boolean) WalEntries.get(parsed, "getHasCompression") ? new WalRewriter(parsed, out, conf) : null;
  }

  private WalRewriter(Object header, OutputStream out, Configuration given) throws IOException {
    boolean isEncrypted = (boolean) WalEntries.get(header, "hasEncryptionKey");
    String codec = (String) WalEntries.get(header, "getCellCodecClsName");
    Outlet outlet = new Outlet(out);
    Configuration conf = new OutletSettings(given, outlet);
    conf.setBoolean("hbase.unsafe.stream.capability.enforce", false);
    conf.setBoolean("hbase.regionserver.wal.enablecompression", true);
    conf.setBoolean("hbase.regionserver.wal.encryption", isEncrypted);
    if (!isEncrypted && !codec.isEmpty()) conf.set("hbase.regionserver.wal.codec", codec);
    if (isEncrypted && conf.getClassByNameOrNull(SECURE_WRITER) != null) conf.set("hbase.regionserver.hlog.writer.impl", SECURE_WRITER);
    Path nowhere = new Path("file:///dev/null/wal");
    writer = WALFactory.createWALWriter(nowhere.getFileSystem(conf), nowhere, conf);
    if (isEncrypted && !(boolean) WalEntries.get(parse(outlet.first.toByteArray(), conf), "hasEncryptionKey"))
      throw new IOException("the WAL is encrypted, and the HBase configuration of this host cannot write such a one");
    outlet.first = null;
  }

  void append(WAL.Entry entry) throws IOException {
    writer.append(entry);
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }

  private static Object parse(byte[] header, Configuration conf) throws IOException {
    Class<?> type = conf.getClassByNameOrNull(HEADERS[0]);
    InputStream in = new ByteArrayInputStream(header, MAGIC_BYTES, header.length);
    try {
      return (type == null ? conf.getClassByName(HEADERS[1]) : type).getMethod("parseDelimitedFrom", InputStream.class).invoke(null, in);
    } catch (ReflectiveOperationException error) {
      throw new IOException("cannot read the header of the WAL", error);
    }
  }

  private static final class Outlet extends FilterOutputStream {
    /** What was written while the header was, and null afterwards. */
    ByteArrayOutputStream first = new ByteArrayOutputStream();

    Outlet(OutputStream out) {
      super(out);
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      if (first != null) first.write(bytes, offset, count);
      out.write(bytes, offset, count);
    }

    @Override
    public void close() {}
  }

  /** From 2.x on, the writer ignores the file system that it is given, and makes one from its settings. */
  private static final class OutletSettings extends Configuration {
    final Outlet outlet;

    OutletSettings(Configuration given, Outlet outlet) {
      super(given);
      this.outlet = outlet;
      setClassLoader(OutletFiles.class.getClassLoader());
      set("fs.file.impl", OutletFiles.class.getName());
      setBoolean("fs.file.impl.disable.cache", true);
    }
  }

  /** Passes on what is written, so that no row lands on the local disk. */
  private static final class OutletFiles extends RawLocalFileSystem {
    @Override
    public FSDataOutputStream create(
        Path path, FsPermission rights, boolean overwrite, int bufferBytes, short replicas, long blockBytes, Progressable progress)
        throws IOException {
      return openOutlet();
    }

    @Override
    public FSDataOutputStream createNonRecursive(
        Path path, FsPermission rights, boolean overwrite, int bufferBytes, short replicas, long blockBytes, Progressable progress)
        throws IOException {
      return openOutlet();
    }

    @Override
    public FSDataOutputStream createNonRecursive(
        Path path, FsPermission rights, EnumSet<CreateFlag> flags, int bufferBytes, short replicas, long blockBytes, Progressable progress)
        throws IOException {
      return openOutlet();
    }

    private FSDataOutputStream openOutlet() throws IOException {
      return new FSDataOutputStream(((OutletSettings) getConf()).outlet, null);
    }
  }
}
