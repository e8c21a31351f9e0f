package temporalhbase.hold;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.util.Bytes;

/** A copy of the target's hbase:meta for the tables of a hold. A thread of its own renews it, so no look-up waits for the target. */
final class TargetRegions {
  private static final long PAUSE_MS = 250;
  private static final long RETRY_MS = 1_000;
  /** Tables that no one has looked up are read in one of so many rounds. */
  private static final int ROUNDS_FOR_ALL = 40;
  private static final int TIMEOUT_MS = 10_000;

  private final Map<String, List<Result>> rows = new ConcurrentHashMap<>();
  private final Set<String> lookedUp = ConcurrentHashMap.newKeySet();
  private final Orders orders;
  private final Configuration ofServer;
  private volatile String failure;
  private volatile boolean isClosed;

  TargetRegions(Orders orders, Configuration ofServer) {
    this.orders = orders;
    this.ofServer = ofServer;
    Orders.startDaemon("temporal-hbase target regions", this::follow);
  }

  /** A client that is given an outdated region asks again, and by then its first look-up has renewed the copy. */
  List<Result> get(String table) {
    lookedUp.add(table);
    return rows.getOrDefault(table, Collections.emptyList());
  }

  String findProblem(Order order) {
    if (failure != null) return failure;
    for (String table : order.listAll())
      if (get(table).isEmpty()) return "no region of " + table + " is known";
    return null;
  }

  void close() {
    isClosed = true;
  }

  private void follow() {
    while (!isClosed) {
      String key = orders.view().order.target;
      try {
        if (key != null) copyUntilClosed(key);
      } catch (Throwable error) {
        if (failure == null) Orders.LOG.warn("Cannot read hbase:meta of {}", key, error);
        failure = error.toString().split("\n")[0];
        pause(RETRY_MS);
      }
      pause(PAUSE_MS);
    }
  }

  private void copyUntilClosed(String key) throws IOException {
    try (Connection target = connect(key); Table meta = target.getTable(TableName.META_TABLE_NAME)) {
      for (long round = 0; !isClosed && key.equals(orders.view().order.target); round++) {
        for (String table : orders.view().order.listAll())
          if (lookedUp.remove(table) || round % ROUNDS_FOR_ALL == 0) rows.put(table, read(meta, table));
        failure = null;
        pause(PAUSE_MS);
      }
    }
  }

  /** Any other way to find a cluster that this server has configured would lead to its own. */
  private Connection connect(String key) throws IOException {
    Configuration conf = HBaseConfiguration.createClusterConf(ofServer, key);
    conf.set("hbase.client.registry.impl", "org.apache.hadoop.hbase.client.ZKConnectionRegistry");
    conf.unset(HConstants.CLIENT_ZOOKEEPER_QUORUM);
    conf.setInt(HConstants.HBASE_CLIENT_RETRIES_NUMBER, 3);
    conf.setInt("zookeeper.recovery.retry", 3);
    conf.setInt(HConstants.HBASE_RPC_TIMEOUT_KEY, TIMEOUT_MS);
    conf.setInt(HConstants.HBASE_CLIENT_SCANNER_TIMEOUT_PERIOD, TIMEOUT_MS);
    return ConnectionFactory.createConnection(conf);
  }

  private static List<Result> read(Table meta, String table) throws IOException {
    Scan scan = new Scan().withStartRow(Bytes.toBytes(table + ",,")).withStopRow(Bytes.toBytes(table + " ,,"));
    List<Result> found = new ArrayList<>();
    try (ResultScanner scanner = meta.getScanner(scan.addFamily(HConstants.CATALOG_FAMILY))) {
      for (Result row = scanner.next(); row != null; row = scanner.next()) found.add(row);
    }
    return found;
  }

  private static void pause(long ms) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
  }
}
