package temporalhbase.hold;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Admin;
import org.apache.hadoop.hbase.client.Get;
import org.apache.hadoop.hbase.ipc.RpcCall;
import org.apache.hadoop.hbase.ipc.RpcServer;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Tells the master from the applications among the connections to hbase:meta. The master must keep seeing the source's regions,
 * but its calls look exactly like those of a shell or a Thrift server that runs as HBase's user (HB221).
 *
 * So a thread asks the master for a table with a random name. The master looks that name up in hbase:meta, and thereby shows which
 * connection is its own. Every other connection that was open before that question is an application's.
 */
final class MetaCallers {
  private static final long RETRY_MS = 500;
  private static final long IDLE_MS = 5_000;
  /** Stands for the connection of this server to itself, whose calls HBase hides (HB220). */
  private static final Object LOCAL = new Object();

  /** What is known of one connection. */
  static final class Caller {
    final long firstSeenNanos = System.nanoTime();
    /** It is null for this server itself. */
    final String user = RpcServer.getRequestUserName().orElse(null);
    volatile boolean isMaster;
    /** Whether it has made a look-up as HBase's blocking client does. */
    volatile boolean isBlockingClient;
  }

  private final Orders orders;
  private final TableName randomTable = TableName.valueOf("temporal-hbase.who-is-master." + UUID.randomUUID());
  private final Map<Object, Caller> byConnection = Collections.synchronizedMap(new WeakHashMap<>());
  private final Semaphore doubts = new Semaphore(1);
  private volatile Caller master;
  private volatile long masterSeenNanos = System.nanoTime();
  /** When the last question began that the master has answered. */
  private volatile long askedNanos = System.nanoTime();
  private volatile String failure = "no answer yet";

  MetaCallers(Orders orders) {
    this.orders = orders;
    Orders.startDaemon("temporal-hbase master", this::askWhenInDoubt);
  }

  Caller getCurrent() throws IllegalAccessException {
    RpcCall call = RpcServer.getCurrentCall().orElse(null);
    return byConnection.computeIfAbsent(call == null ? LOCAL : Internals.getConnectionOf(call), first -> new Caller());
  }

  void noteIfMaster(Get get) throws IllegalAccessException {
    if (!Bytes.equals(get.getRow(), randomTable.getName())) return;
    Caller caller = getCurrent();
    caller.isMaster = true;
    master = caller;
    masterSeenNanos = System.nanoTime();
  }

  /** If this is false, the master is asked, and it is true a moment later. Check it before isMaster. */
  boolean isIdentified(Caller caller) {
    boolean hasOtherUser = master != null && caller.user != null && master.user != null && !caller.user.equals(master.user);
    if (hasOtherUser || askedNanos - caller.firstSeenNanos > 0 || caller.isMaster) return true;
    doubts.release();
    return false;
  }

  String findProblem() {
    if (master != null) return null;
    doubts.release();
    return "the connection of its own master is not known: " + failure;
  }

  private void askWhenInDoubt() {
    while (orders.isInUse()) {
      try {
        if (!doubts.tryAcquire(IDLE_MS, TimeUnit.MILLISECONDS)) continue;
        doubts.drainPermits();
        askMaster();
      } catch (Throwable error) {
        String message = error.toString().split("\n")[0];
        if (!message.equals(failure)) Orders.LOG.warn("Cannot ask the master", error);
        failure = message;
        Orders.pause(RETRY_MS);
      }
    }
  }

  private void askMaster() throws IOException {
    long startedNanos = System.nanoTime();
    // With a pool the master uses several connections in turn, and its other calls take some of the turns.
    int poolSize = orders.connection.getConfiguration().getInt(HConstants.HBASE_CLIENT_IPC_POOL_SIZE, 1);
    try (Admin admin = orders.connection.getAdmin()) {
      for (int turn = 0; turn < (poolSize == 1 ? 1 : 10 * poolSize); turn++)
        admin.listTableDescriptors(Collections.singletonList(randomTable));
    }
    // The master's look-up comes by here only while this server has hbase:meta.
    if (masterSeenNanos - startedNanos > 0) askedNanos = startedNanos;
  }
}
