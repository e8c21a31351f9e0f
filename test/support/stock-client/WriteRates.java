import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Arguments: twice a cluster key and a table. It writes batches to both in turn, so that both meet the same machine, and prints the
 * median time of a batch on each.
 */
public final class WriteRates {
  private static final int WARM_UP = 1_500;
  private static final int BATCHES = 2_500;

  public static void main(String[] args) throws Exception {
    Table[] tables = {open(args[0], args[1]), open(args[2], args[3])};
    long[][] nanos = new long[2][BATCHES];
    Random random = new Random(1);
    for (int round = -WARM_UP; round < BATCHES; round++)
      for (int turn = 0; turn < 2; turn++) {
        int side = (round + turn) & 1;
        List<Put> puts = new ArrayList<>();
        while (puts.size() < 50)
          puts.add(new Put(Bytes.toBytes(String.format("%08x", random.nextInt()))).addColumn(Bytes.toBytes("a"), null, new byte[100]));
        long started = System.nanoTime();
        tables[side].put(puts);
        if (round >= 0) nanos[side][round] = System.nanoTime() - started;
      }
    for (long[] side : nanos) java.util.Arrays.sort(side);
    System.out.println("NANOS " + nanos[0][BATCHES / 2] + " " + nanos[1][BATCHES / 2]);
    Runtime.getRuntime().halt(0);
  }

  private static Table open(String clusterKey, String table) throws Exception {
    return ConnectionFactory.createConnection(HBaseConfiguration.createClusterConf(HBaseConfiguration.create(), clusterKey))
        .getTable(TableName.valueOf(table));
  }
}
