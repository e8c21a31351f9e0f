package temporalhbase;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.KeyValue;

/**
 * SHA-256 over cells. A cell enters as its KeyValue bytes without the sequence id: lengths, row, family, qualifier, timestamp, type
 * and value. These are the same in every line of HBase, so equal content has equal digests across versions.
 */
public class CellDigest {
  private final MessageDigest sha;
  private final boolean withTags;

  public CellDigest(boolean withTags) throws IOException {
    this.withTags = withTags;
    try {
      sha = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException error) {
      throw new IOException(error);
    }
  }

  public void addBytes(byte[] bytes) {
    sha.update(bytes);
  }

  /** @return the bytes of the cell without its tags. */
  public int add(Cell cell) {
    KeyValue whole = Portable.toKeyValue(cell);
    int length = KeyValue.ROW_OFFSET + whole.getKeyLength() + whole.getValueLength();
    sha.update(whole.getBuffer(), whole.getOffset(), length);
    if (withTags && whole.getTagsLength() > 0) sha.update(CellTags.of(whole));
    return length;
  }

  /** The name of the cell's family, as it enters the digest. */
  byte[] getFamily(Cell cell) {
    return CellUtil.cloneFamily(cell);
  }

  /** The next digest begins empty. */
  public byte[] take() {
    return sha.digest();
  }
}
