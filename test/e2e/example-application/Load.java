import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Puts a row through the example of the manual every 10 ms, until a line comes on its input. It prints a line for each answer.
 * Usage: Load PORT TABLE FAMILY NAME=CLUSTER_KEY... It writes to the first cluster.
 */
public final class Load {
  private static final BlockingQueue<Long> TRIED_MS = new LinkedBlockingQueue<>();

  public static void main(String[] args) throws Exception {
    TableName table = TableName.valueOf(args[1]);
    Map<String, Connection> clusters = new HashMap<>();
    for (int at = 3; at < args.length; at++) {
      String[] cluster = args[at].split("=");
      Configuration conf = HBaseConfiguration.createClusterConf(HBaseConfiguration.create(), cluster[1]);
      clusters.put(cluster[0], ConnectionFactory.createConnection(conf));
    }
    FencedWrites writes = new FencedWrites(clusters, args[3].split("=")[0]);
    writes.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])));

    BlockingQueue<Future<String>> answers = new LinkedBlockingQueue<>();
    new Thread(() -> printAnswers(answers)).start();
    for (int number = 0; System.in.available() == 0; number++) {
      Put put = new Put(Bytes.toBytes(toRow(number)));
      TRIED_MS.add(System.currentTimeMillis());
      answers.add(writes.put(table, put.addColumn(Bytes.toBytes(args[2]), Bytes.toBytes("q"), Bytes.toBytes("v"))));
      Thread.sleep(10);
    }
    answers.add(java.util.concurrent.CompletableFuture.completedFuture(null));
  }

  private static String toRow(int number) {
    return String.format("%02x-app-%08d", number * 37 % 256, number);
  }

  private static void printAnswers(BlockingQueue<Future<String>> answers) {
    for (int number = 0; ; number++) {
      try {
        Future<String> answer = answers.take();
        Long triedMs = TRIED_MS.poll();
        String cluster = answer.get();
        if (cluster == null) System.exit(0);
        System.out.println("ACK " + toRow(number) + " " + cluster + " " + triedMs + " " + System.currentTimeMillis());
      } catch (ExecutionException | InterruptedException error) {
        System.out.println("ERROR " + toRow(number) + " " + error);
      }
    }
  }
}
