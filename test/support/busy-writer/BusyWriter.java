import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.BufferedMutator;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.client.Row;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.Table;

/**
 * An application with HBase's default client settings, whose threads each send five batches a second. It writes to the cluster
 * that the switch file names, and repeats a write until it is acknowledged. Arguments: TABLE WORKLOAD ROWS SWITCH_FILE, then
 * NAME=CLUSTER_KEY for each cluster. Each line of its input is a command, and gets one line as its answer.
 */
public final class BusyWriter {
  private static final long BATCH_MS = 200;
  private static final long REPEAT_MS = 100;

  private final TableName table;
  private final Workload workload;
  private final Path switchFile;
  private final Map<String, Connection> clusters = new HashMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong longestStallMs = new AtomicLong();
  private volatile int rate;
  private volatile String acknowledgedOn = "";

  private BusyWriter(String[] args) throws Exception {
    table = TableName.valueOf(args[0]);
    workload = new Workload(args[1], Integer.parseInt(args[2]));
    switchFile = Path.of(args[3]);
    for (String cluster : Arrays.copyOfRange(args, 4, args.length)) {
      String[] words = cluster.split("[=:]");
      Configuration conf = HBaseConfiguration.create();
      conf.set("hbase.zookeeper.quorum", words[1]);
      conf.set("hbase.zookeeper.property.clientPort", words[2]);
      conf.set("zookeeper.znode.parent", words[3]);
      clusters.put(words[0], ConnectionFactory.createConnection(conf));
    }
  }

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    });
    BusyWriter writer = new BusyWriter(args);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null;) System.out.println("answer " + writer.obey(line.split(" ")));
    Runtime.getRuntime().halt(0);
  }

  private Object obey(String[] words) throws Exception {
    PlainAdmin admin = new PlainAdmin(clusters, table);
    switch (words[0]) {
      case "create": return fill(admin);
      case "rate": return setRate(Integer.parseInt(words[1]));
      case "counts": return written.get() + " " + longestStallMs.getAndSet(0) + " " + acknowledgedOn;
      case "check": return countWrongRows(clusters.get(words[1]));
      // A server counts the read inside an increment too.
      case "reads": return admin.countReads() - workload.countIncrements();
      default: return admin.obey(words);
    }
  }

  private String fill(PlainAdmin admin) throws Exception {
    admin.create("old", workload.getTtlSeconds());
    try (BufferedMutator mutator = clusters.get("old").getBufferedMutator(table)) {
      workload.fill(mutator);
    }
    return admin.flush();
  }

  /** At rate 0 it returns when every write is acknowledged. */
  private String setRate(int perSecond) throws InterruptedException {
    rate = perSecond;
    if (perSecond == 0) {
      for (Thread thread : threads) thread.join();
      threads.clear();
    }
    while (perSecond > 0 && threads.size() < Workload.THREADS) {
      int number = threads.size();
      threads.add(new Thread(() -> write(number)));
      threads.get(number).start();
    }
    return "ok";
  }

  private void write(int thread) {
    try {
      for (int perSecond; (perSecond = rate) > 0;) {
        long beganMs = System.currentTimeMillis();
        List<Row> batch = workload.nextBatch(thread, (int) (perSecond * BATCH_MS / 1000 / Workload.THREADS));
        written.addAndGet(batch.size());
        while (!(batch = send(batch)).isEmpty()) Thread.sleep(REPEAT_MS);
        long tookMs = System.currentTimeMillis() - beganMs;
        longestStallMs.accumulateAndGet(tookMs, Math::max);
        Thread.sleep(Math.max(0, BATCH_MS - tookMs));
      }
    } catch (Exception error) {
      throw new IllegalStateException(error);
    }
  }

  /** @return the writes that were not acknowledged. */
  private List<Row> send(List<Row> batch) throws Exception {
    String cluster = Files.readString(switchFile).trim();
    Object[] answers = new Object[batch.size()];
    try (Table open = clusters.get(cluster).getTable(table)) {
      open.batch(batch, answers);
      acknowledgedOn = cluster;
    } catch (java.io.IOException someFailed) {
      // Each write has its own answer.
    }
    List<Row> left = new ArrayList<>();
    for (int at = 0; at < answers.length; at++) {
      workload.noteAnswer(batch.get(at), answers[at]);
      if (!(answers[at] instanceof Result)) left.add(batch.get(at));
    }
    return left;
  }

  private long countWrongRows(Connection cluster) throws Exception {
    try (Table open = cluster.getTable(table); ResultScanner rows = open.getScanner(new Scan().setCacheBlocks(false))) {
      return workload.countWrongRows(rows);
    }
  }
}
