import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hbase.thirdparty.com.google.gson.Gson;

/**
 * An application that knows one cluster, has HBase's default retries, and repeats nothing itself. It shares no code with the product.
 * Arguments: cluster key, tables with commas between them, name, pause in ms, and any settings as KEY=VALUE. A table needs the family "a".
 * It answers each line of its input with JSON: "report"; "stacks", which adds where each thread is; and "check CLUSTER_KEY", which ends
 * the work and reads all of it from that cluster.
 */
public final class StockClient {
  private static final byte[] FAMILY = Bytes.toBytes("a");
  private static final int BATCH = 10;
  private static final int SLOW_CALL_MS = 250;

  private static final List<String> errors = new CopyOnWriteArrayList<>();
  private static final List<String> wrong = new CopyOnWriteArrayList<>();
  private static final List<Worker> workers = new ArrayList<>();
  private static final AtomicLong longestCallMs = new AtomicLong();
  private static final List<Object> slowCalls = new ArrayList<>();
  private static final List<String[]> settings = new ArrayList<>();
  private static volatile boolean isStopped;
  private static Connection blocking;
  private static AsyncConnection nonBlocking;

  public static void main(String[] args) throws Exception {
    for (int at = 4; at < args.length; at++) settings.add(args[at].split("=", 2));
    blocking = ConnectionFactory.createConnection(configure(args[0]));
    nonBlocking = ConnectionFactory.createAsyncConnection(configure(args[0])).get();
    for (String table : args[1].split(","))
      for (boolean isAsync : new boolean[] {false, true})
        for (String kind : new String[] {"put", "scan", "batch", "increment", "check", "overwrite"})
          workers.add(new Worker(args[2], TableName.valueOf(table), kind, isAsync, Long.parseLong(args[3])));
    workers.forEach(Thread::start);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null;) {
      if (line.startsWith("check ")) check(line.substring(6));
      Map<String, Object> report = new HashMap<>();
      report.put("errors", errors);
      report.put("wrong", wrong);
      report.put("rounds", workers.stream().map(worker -> worker.done).toArray());
      if (line.equals("stacks")) report.put("stacks", workers.stream().map(Worker::formatStack).toArray());
      report.put("longestCallMs", longestCallMs.getAndSet(0));
      synchronized (slowCalls) {
        report.put("slowCalls", new ArrayList<>(slowCalls));
        slowCalls.clear();
      }
      System.out.println("REPORT " + new Gson().toJson(report));
    }
    Runtime.getRuntime().halt(0);
  }

  /** The sandbox's own clients give up sooner. */
  private static Configuration configure(String clusterKey) throws Exception {
    Configuration conf = HBaseConfiguration.createClusterConf(HBaseConfiguration.create(), clusterKey);
    conf.setInt("hbase.client.retries.number", 15);
    for (String[] setting : settings) conf.set(setting[0], setting[1]);
    if (conf.get("sandbox.writer.principal") == null) return conf;
    conf.set("hbase.client.keytab.principal", conf.get("sandbox.writer.principal"));
    conf.set("hbase.client.keytab.file", conf.get("sandbox.writer.keytab"));
    return conf;
  }

  private static void check(String clusterKey) throws Exception {
    isStopped = true;
    for (Worker worker : workers) worker.join();
    try (Connection direct = ConnectionFactory.createConnection(configure(clusterKey))) {
      for (Worker worker : workers) worker.check(direct.getTable(worker.sync.getName()));
    }
  }

  private static final class Worker extends Thread {
    final String kind;
    final boolean isAsync;
    final long pauseMs;
    final byte[] column;
    final Table sync;
    final AsyncTable<?> async;
    volatile int done;

    Worker(String client, TableName table, String kind, boolean isAsync, long pauseMs) throws Exception {
      super(client + (isAsync ? "-async-" : "-sync-") + kind);
      sync = blocking.getTable(table);
      async = nonBlocking.getTable(table);
      this.kind = kind;
      this.isAsync = isAsync;
      this.pauseMs = pauseMs;
      column = Bytes.toBytes(getName());
    }

    @Override
    public void run() {
      try {
        for (; !isStopped; done++) {
          work();
          Thread.sleep(pauseMs);
        }
      } catch (Exception error) {
        errors.add(getName() + " of " + sync.getName() + ": " + error);
      }
    }

    String formatStack() {
      StringBuilder text = new StringBuilder(getName() + " of " + sync.getName());
      for (StackTraceElement frame : getStackTrace()) text.append("\n    at ").append(frame);
      return text.toString();
    }

    private void work() throws Exception {
      if (kind.equals("put")) put(toPut(done, done));
      else if (kind.equals("scan")) scanSlowly(workers.get(workers.indexOf(this) - 1));
      else if (kind.equals("batch")) putBatch();
      else if (kind.equals("increment")) increment();
      else if (kind.equals("check")) checkAndPut();
      else overwriteAndRead();
    }

    private void put(Put put) throws Exception {
      timed(() -> {
        if (isAsync) return async.put(put).get();
        sync.put(put);
        return null;
      });
    }

    private void putBatch() throws Exception {
      List<Put> puts = new ArrayList<>();
      for (int at = done * BATCH; puts.size() < BATCH; at++) puts.add(toPut(at, at));
      timed(() -> {
        if (isAsync) return async.putAll(puts).get();
        sync.put(puts);
        return null;
      });
    }

    private void increment() throws Exception {
      Increment one = new Increment(toRow(0)).addColumn(FAMILY, column, 1);
      require("its counter", valueOf(timed(() -> isAsync ? async.increment(one).get() : sync.increment(one))), done + 1);
    }

    private void checkAndPut() throws Exception {
      CheckAndMutate.Builder row = CheckAndMutate.newBuilder(toRow(0));
      CheckAndMutate next = (done == 0 ? row.ifNotExists(FAMILY, column) : row.ifEquals(FAMILY, column, Bytes.toBytes((long) done)))
          .build(toPut(0, done + 1));
      require("its check", timed(() -> isAsync ? async.checkAndMutate(next).get() : sync.checkAndMutate(next)).isSuccess() ? 1 : 0, 1);
    }

    /** The other connection has a cache of its own, which may still lead to the source. */
    private void overwriteAndRead() throws Exception {
      put(toPut(0, done + 1));
      Get get = new Get(toRow(0)).addColumn(FAMILY, column);
      require("its read-back", valueOf(timed(() -> isAsync ? sync.get(get) : async.get(get).get())), done + 1);
    }

    /** It takes about two seconds, so that a scanner is nearly always open. */
    private void scanSlowly(Worker writer) throws Exception {
      int rows = writer.done;
      int perCall = rows / 10 + 1;
      Scan scan = new Scan().addColumn(FAMILY, writer.column).setCaching(perCall).setMaxResultSize(perCall * 200L);
      try (ResultScanner scanner = isAsync ? async.getScanner(scan) : sync.getScanner(scan)) {
        requireRows(scanner, rows, perCall);
      }
    }

    private void requireRows(ResultScanner scanner, int rows, int perPause) throws Exception {
      BitSet seen = new BitSet();
      int cells = 0;
      for (Result row; (row = timed(scanner::next)) != null; cells += row.size()) {
        seen.set((int) valueOf(row));
        if ((cells + 1) % perPause == 0) Thread.sleep(200);
      }
      require("the acknowledged rows", seen.get(0, rows).cardinality(), rows);
      require("the cells of its rows", cells, seen.cardinality());
    }

    void check(Table direct) throws Exception {
      if (kind.equals("put") || kind.equals("batch")) {
        try (ResultScanner scanner = direct.getScanner(new Scan().addColumn(FAMILY, column).readAllVersions())) {
          requireRows(scanner, kind.equals("put") ? done : done * BATCH, Integer.MAX_VALUE);
        }
      } else if (!kind.equals("scan")) require("its last value", valueOf(direct.get(new Get(toRow(0)))), done);
    }

    private void require(String what, long found, long wanted) {
      String subject = getName() + " of " + sync.getName() + ", " + what + ": ";
      if (found != wanted && wrong.stream().noneMatch(line -> line.startsWith(subject))) wrong.add(subject + found + " instead of " + wanted);
    }

    private byte[] toRow(int number) {
      return Bytes.toBytes(String.format("%08x-%s", (getName().hashCode() + number) * 0x9E3779B1, getName()));
    }

    private Put toPut(int row, long value) {
      return new Put(toRow(row)).addColumn(FAMILY, column, Bytes.toBytes(value));
    }
  }

  private static long valueOf(Result row) {
    return row.isEmpty() ? 0 : Bytes.toLong(row.value());
  }

  private static <T> T timed(Callable<T> call) throws Exception {
    long startedMs = System.currentTimeMillis();
    T answer = call.call();
    if (!isStopped) record(startedMs, System.currentTimeMillis() - startedMs);
    return answer;
  }

  private static void record(long startedMs, long durationMs) {
    longestCallMs.accumulateAndGet(durationMs, Math::max);
    if (durationMs < SLOW_CALL_MS) return;
    Worker worker = (Worker) Thread.currentThread();
    Map<String, Object> call = new HashMap<>();
    call.put("what", worker.getName() + " of " + worker.sync.getName());
    call.put("startedMs", startedMs);
    call.put("durationMs", durationMs);
    synchronized (slowCalls) {
      slowCalls.add(call);
    }
  }
}
