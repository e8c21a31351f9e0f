package temporalhbase.hold;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Get;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.util.Bytes;

/** A copy of the target's hbase:meta for the tables of a hold. A thread of its own renews it, so no call waits for the target. */
final class TargetRegions {
  private static final long POLL_MS = 250;
  private static final long RETRY_MS = 1_000;
  private static final int TIMEOUT_MS = 10_000;
  /** How far back a poll asks for changes. It is generous, since the target's clock stamps them. */
  private static final long RECENT_MS = 60_000;
  /** A table is read again at this age in any case. */
  private static final long MAX_AGE_MS = 60_000;
  /** This limits the load on the target: a table of 10,000 regions is read at most every two seconds. */
  private static final int MAX_REGIONS_PER_MS = 5;
  /** HBase's client starts a thread for each scan until its pool is full, by default at 256 (HB263). Only one scan runs at a time. */
  private static final int MAX_POOL_THREADS = 4;

  private final Orders orders;
  private final Map<String, TableCopy> copies = new ConcurrentHashMap<>();
  private final Set<String> askedFor = ConcurrentHashMap.newKeySet();
  /** For each copy: when it was read, and the sum of recent changes just before. Only the thread uses these two. */
  private final Map<String, Long> readAtNanos = new HashMap<>();
  private final Map<String, Long> changesAtRead = new HashMap<>();
  private volatile String failure;

  TargetRegions(Orders orders) {
    this.orders = orders;
    Orders.startDaemon("temporal-hbase target regions", this::follow);
  }

  /** It is null as long as no region of the table is known. */
  TableCopy get(String table) {
    return copies.get(table);
  }

  /**
   * A client that asks may have found the copy outdated. The poll for changes would miss that if the table has moved on, so that
   * the target itself redirects it.
   */
  void renewSoon(String table) {
    askedFor.add(table);
  }

  String findProblem(Order order) {
    if (failure != null) return failure;
    for (String table : order.listAll())
      if (get(table) == null) return "no region of " + table + " is known";
    return null;
  }

  private void follow() {
    while (orders.isInUse()) {
      String key = orders.view().order.target;
      try {
        if (key != null) copyWhileTarget(key);
      } catch (Throwable error) {
        if (failure == null) Orders.LOG.warn("Cannot read hbase:meta of {}", key, error);
        failure = error.toString().split("\n")[0];
        Orders.pause(RETRY_MS);
      }
      Orders.pause(POLL_MS);
    }
  }

  private void copyWhileTarget(String key) throws IOException {
    try (Connection target = connect(key); Table meta = target.getTable(TableName.META_TABLE_NAME)) {
      while (orders.isInUse() && key.equals(orders.view().order.target)) {
        Map<String, Long> changes = sumRecentChanges(meta);
        for (String table : orders.view().order.listAll()) renewIfDue(meta, table, changes.getOrDefault(table, 0L));
        failure = null;
        Orders.pause(POLL_MS);
      }
    }
  }

  /** One small scan for all tables. The master writes the column "state" whenever a region or a table opens or closes. */
  private static Map<String, Long> sumRecentChanges(Table meta) throws IOException {
    Scan recent = new Scan().setTimeRange(System.currentTimeMillis() - RECENT_MS, Long.MAX_VALUE)
        .addColumn(HConstants.CATALOG_FAMILY, HConstants.STATE_QUALIFIER)
        .addColumn(HConstants.TABLE_FAMILY, HConstants.TABLE_STATE_QUALIFIER);
    Map<String, Long> sums = new HashMap<>();
    for (Result row : readAll(meta, recent)) sums.merge(toTable(row.getRow()), row.rawCells()[0].getTimestamp(), Long::sum);
    return sums;
  }

  private void renewIfDue(Table meta, String table, long changes) throws IOException {
    TableCopy before = copies.get(table);
    if (before != null) {
      long ageMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - readAtNanos.get(table));
      boolean mayBeOutdated = changes != changesAtRead.get(table) || askedFor.contains(table) || ageMs > MAX_AGE_MS;
      if (!mayBeOutdated || ageMs < before.regions.size() / MAX_REGIONS_PER_MS) return;
    }
    askedFor.remove(table);
    Result state = meta.get(new Get(Bytes.toBytes(table)).addFamily(HConstants.TABLE_FAMILY));
    Scan regions = new Scan().withStartRow(Bytes.toBytes(table + ",,")).withStopRow(Bytes.toBytes(table + " ,,"));
    TableCopy copy = new TableCopy(state, readAll(meta, regions.addFamily(HConstants.CATALOG_FAMILY)));
    readAtNanos.put(table, System.nanoTime());
    changesAtRead.put(table, changes);
    if (copy.regions.isEmpty()) copies.remove(table);
    else copies.put(table, copy);
  }

  /** Any other way to find a cluster that this server has configured would lead to its own. */
  private Connection connect(String key) throws IOException {
    Configuration conf = HBaseConfiguration.createClusterConf(orders.connection.getConfiguration(), key);
    conf.set("hbase.client.registry.impl", "org.apache.hadoop.hbase.client.ZKConnectionRegistry");
    conf.unset(HConstants.CLIENT_ZOOKEEPER_QUORUM);
    conf.setInt("hbase.hconnection.threads.max", MAX_POOL_THREADS);
    conf.setInt(HConstants.HBASE_CLIENT_RETRIES_NUMBER, 4);
    conf.setInt("zookeeper.recovery.retry", 3);
    conf.setInt(HConstants.HBASE_RPC_TIMEOUT_KEY, TIMEOUT_MS);
    conf.setInt(HConstants.HBASE_CLIENT_SCANNER_TIMEOUT_PERIOD, TIMEOUT_MS);
    return ConnectionFactory.createConnection(conf);
  }

  private static List<Result> readAll(Table meta, Scan scan) throws IOException {
    List<Result> rows = new ArrayList<>();
    try (ResultScanner scanner = meta.getScanner(scan)) {
      for (Result row = scanner.next(); row != null; row = scanner.next()) rows.add(row);
    }
    return rows;
  }

  /** A key of hbase:meta is "table" or "table,start key,id". Clients add a space or a zero byte to get behind a table's last row. */
  static String toTable(byte[] key) {
    int end = 0;
    while (end < key.length && key[end] != ',' && key[end] != ' ' && key[end] != 0) end++;
    return Bytes.toString(key, 0, end);
  }
}
