package temporalhbase.replay;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import org.apache.hadoop.hbase.KeyValue;
import org.apache.hadoop.io.BytesWritable;
import org.apache.hadoop.io.NullWritable;
import org.apache.hadoop.io.WritableComparator;
import org.apache.hadoop.mapreduce.Partitioner;
import org.apache.hadoop.mapreduce.Reducer;

/**
 * Writes what {@link WalChain} has left, after all that it has written itself. Each row's cells come by sequence ID, which goes
 * on rising when its region moves, splits or merges (HB276).
 */
public final class RowsInOrder extends Reducer<BytesWritable, BytesWritable, NullWritable, NullWritable> {
  private static final int ORDER_BYTES = Long.BYTES + Integer.BYTES;

  /** @param place orders the parts of one entry. */
  static BytesWritable toKey(int table, KeyValue cell, long sequenceId, int place) {
    ByteBuffer key = ByteBuffer.allocate(Integer.BYTES + Short.BYTES + cell.getRowLength() + ORDER_BYTES);
    key.putInt(table).putShort(cell.getRowLength()).put(cell.getRowArray(), cell.getRowOffset(), cell.getRowLength());
    return new BytesWritable(key.putLong(sequenceId).putInt(place).array());
  }

  static BytesWritable toValue(List<KeyValue> cells) {
    ByteBuffer value = ByteBuffer.allocate(cells.stream().mapToInt(cell -> Integer.BYTES + cell.getLength()).sum());
    for (KeyValue cell : cells) value.putInt(cell.getLength()).put(cell.getBuffer(), cell.getOffset(), cell.getLength());
    return new BytesWritable(value.array());
  }

  @Override
  public void run(Context context) throws IOException, InterruptedException {
    try (RowWriter writer = new RowWriter(context.getConfiguration())) {
      while (context.nextKeyValue())
        writer.add(ByteBuffer.wrap(context.getCurrentKey().getBytes()).getInt(), toCells(context.getCurrentValue().copyBytes()));
      writer.finish();
    }
  }

  private static List<KeyValue> toCells(byte[] value) {
    List<KeyValue> cells = new ArrayList<>();
    for (int at = 0; at < value.length;) {
      int length = ByteBuffer.wrap(value).getInt(at);
      cells.add(new KeyValue(value, at + Integer.BYTES, length));
      at += Integer.BYTES + length;
    }
    return cells;
  }

  /** One reducer gets all of a row. */
  public static final class Partition extends Partitioner<BytesWritable, BytesWritable> {
    @Override
    public int getPartition(BytesWritable key, BytesWritable value, int reducers) {
      return Math.floorMod(WritableComparator.hashBytes(key.getBytes(), key.getLength() - ORDER_BYTES), reducers);
    }
  }
}
