package temporalhbase;

import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

import org.apache.hadoop.hbase.util.Bytes;

/** Counts and digests what passes. It does not close the stream behind it. */
public final class Tally extends OutputStream {
  private final OutputStream out;
  private final MessageDigest sha;
  private long bytes;

  /** @param out may be null. */
  public Tally(OutputStream out) throws IOException {
    this.out = out;
    try {
      sha = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException error) {
      throw new IOException(error);
    }
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] written, int offset, int count) throws IOException {
    sha.update(written, offset, count);
    if (out != null) out.write(written, offset, count);
    bytes += count;
  }

  public long bytes() {
    return bytes;
  }

  /** To be asked once. */
  public String sha256() {
    return Bytes.toHex(sha.digest());
  }

  /** Fields of an object in JSON. To be asked once. */
  String tell() {
    return "\"bytes\":" + bytes + ",\"sha256\":\"" + sha256() + "\"";
  }
}
