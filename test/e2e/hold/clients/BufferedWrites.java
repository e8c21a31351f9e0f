import java.util.Arrays;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.BufferedMutator;
import org.apache.hadoop.hbase.client.BufferedMutatorParams;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hbase.util.VersionInfo;

/**
 * One application thread overwrites one cell through a stock BufferedMutator, while an earlier batch waits for its next try. The
 * puts decide only when the client's threads go on, as a back-off or the scheduler would. It answers as plain-client.rb does.
 */
public final class BufferedWrites {
  /** 1.4 has no periodic flush, but it does not wait for the flush of a full buffer. */
  private static final boolean HAS_TIMER = !VersionInfo.getVersion().startsWith("1.");

  private final ThreadPoolExecutor senders = (ThreadPoolExecutor) Executors.newCachedThreadPool();
  private final CompletableFuture<Void> backOff = new CompletableFuture<>();
  private final BufferedMutator mutator;

  /** Returns when the closed region has refused the value "first", which was flushed in the background. */
  private BufferedWrites(Connection connection, String table) throws Exception {
    BufferedMutatorParams params = new BufferedMutatorParams(TableName.valueOf(table)).pool(senders);
    mutator = connection.getBufferedMutator(HAS_TIMER ? params : params.writeBufferSize(1));
    CompletableFuture<Void> refused = new CompletableFuture<>();
    mutator.mutate(toPut("first", "findAllLocationsOrFail", () -> {
      refused.complete(null);
      backOff.join();
    }));
    refused.join();
  }

  /** The back-off of "first" lasts until the client has either written "second", or has come back to it in its buffer. */
  private String overwrite() throws Exception {
    AtomicInteger passes = new AtomicInteger();
    FutureTask<Void> application = startApplication(toPut("second", "submit", passes::incrementAndGet));
    waitUntil(() -> senders.getCompletedTaskCount() > 0 || passes.get() > 1);
    backOff.complete(null);
    application.get();
    return passes.get() > 1 ? "waited" : "sent at once";
  }

  /** The back-off of "first" ends while the client goes through its buffer, between "second" and "third". */
  private String overwriteTwice() throws Exception {
    startApplication(toPut("second", "submit", () -> {}), toPut("third", "submit", () -> {
      backOff.complete(null);
      waitUntil(() -> senders.getCompletedTaskCount() > 0);
    })).get();
    return "";
  }

  private FutureTask<Void> startApplication(Put... puts) {
    FutureTask<Void> application = new FutureTask<>(() -> {
      mutator.mutate(Arrays.asList(puts));
      mutator.close();
      waitUntil(() -> senders.getActiveCount() == 0);
      return null;
    });
    new Thread(application).start();
    return application;
  }

  /** Runs the hook each time that this method of the client locates the put. */
  private static Put toPut(String value, String method, Runnable hook) {
    Put put = new Put(Bytes.toBytes("row")) {
      @Override
      public byte[] getRow() {
        if (new Throwable().getStackTrace()[1].getMethodName().equals(method)) hook.run();
        return super.getRow();
      }
    };
    return put.addColumn(Bytes.toBytes("d"), Bytes.toBytes("q"), Bytes.toBytes(value));
  }

  private static void waitUntil(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) LockSupport.parkNanos(10_000_000);
  }

  public static void main(String[] args) throws Exception {
    Configuration conf = HBaseConfiguration.create();
    conf.setInt("hbase.client.write.buffer.periodicflush.timeout.ms", 100);
    Connection connection = ConnectionFactory.createConnection(conf);
    BufferedWrites writes = null;
    for (Scanner input = new Scanner(System.in); input.hasNext();) {
      String number = input.next();
      String command = input.next();
      String answer = "";
      if (command.equals("begin")) writes = new BufferedWrites(connection, input.next());
      else answer = command.equals("overwrite") ? writes.overwrite() : writes.overwriteTwice();
      System.out.println("ANSWER " + number + " " + answer);
    }
  }
}
