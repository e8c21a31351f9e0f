package temporalhbase;

import java.io.IOException;
import java.util.Map;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.KeyValue;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * A digest of cells whose families have other names in a copy. Each cell enters with the name that it has there, and without its
 * tags. Other names sort differently, so the order of the cells does not count.
 */
final class RenamedCellDigest extends CellDigest {
  private static final int DIGEST_BYTES = 32;

  private final Map<String, String> names;
  private byte[] combined = new byte[DIGEST_BYTES];

  /** @param names a family that is not among them keeps its name. */
  RenamedCellDigest(Map<String, String> names) throws IOException {
    super(false);
    this.names = names;
  }

  @Override
  public int add(Cell cell) {
    int length = super.add(new KeyValue(CellUtil.cloneRow(cell), getFamily(cell), CellUtil.cloneQualifier(cell), cell.getTimestamp(),
        CellUtil.cloneValue(cell)));
    byte[] ofCell = super.take();
    for (int at = 0; at < DIGEST_BYTES; at++) combined[at] ^= ofCell[at];
    return length;
  }

  @Override
  byte[] getFamily(Cell cell) {
    String name = Bytes.toString(super.getFamily(cell));
    return Bytes.toBytes(names.getOrDefault(name, name));
  }

  @Override
  public byte[] take() {
    byte[] taken = combined;
    combined = new byte[DIGEST_BYTES];
    return taken;
  }
}
