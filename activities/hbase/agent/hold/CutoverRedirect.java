package temporalhbase.hold;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellComparator;
import org.apache.hadoop.hbase.CoprocessorEnvironment;
import org.apache.hadoop.hbase.client.Get;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.coprocessor.ObserverContext;
import org.apache.hadoop.hbase.coprocessor.RegionCoprocessorEnvironment;
import org.apache.hadoop.hbase.ipc.RpcServer;
import org.apache.hadoop.hbase.regionserver.Region;
import org.apache.hadoop.hbase.regionserver.RegionScanner;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Runs in hbase:meta, and answers an application's look-up of a table that has moved with the regions of the target. A look-up is
 * a reversed scan (HB178); the master reads forwards. It changes no row. In any doubt HBase's own answer goes out, which leads to a
 * region that refuses the call, and the client asks again.
 */
public final class CutoverRedirect extends HoldCoprocessor {
  private static final int MOST_CLIENTS = 1_000;
  private static final Map<Region, TargetRegions> TARGETS = new ConcurrentHashMap<>();

  /** The time of the last look-up, by "address user". */
  private final Map<String, Long> clients = new ConcurrentHashMap<>();
  private TargetRegions target;

  @Override
  void begin() {
    Configuration ofServer = region.getConnection().getConfiguration();
    attempt(() -> target = TARGETS.computeIfAbsent(region.getRegion(), opened -> new TargetRegions(orders, ofServer)));
  }

  @Override
  public void stop(CoprocessorEnvironment environment) {
    if (target != null) target.close();
    TARGETS.remove(region.getRegion());
    super.stop(environment);
  }

  @Override
  public void preGetOp(ObserverContext<RegionCoprocessorEnvironment> context, Get get, List<Cell> cells) {
    answersProbe(context, get, cells);
  }

  @Override
  String answerProbe() {
    View view = orders.view();
    Map<String, Object> answer = new HashMap<>();
    answer.put("order", view.order.number);
    answer.put("redirected", view.order.listAll().stream().filter(view::redirects).toArray());
    answer.put("problem", target.findProblem(view.order));
    answer.put("clients", clients);
    return Orders.JSON.toJson(answer);
  }

  @Override
  public RegionScanner postScannerOpen(ObserverContext<RegionCoprocessorEnvironment> context, Scan scan, RegionScanner local) {
    return scan.isReversed() ? attempt(() -> lookUp(scan.getStartRow(), local), local) : local;
  }

  /** The key is "table,row,…", or the table and a zero byte for its last region. */
  @SuppressWarnings("unchecked")
  private RegionScanner lookUp(byte[] key, RegionScanner local) {
    int end = 0;
    while (end < key.length && key[end] != ',' && key[end] != 0) end++;
    String wanted = Bytes.toString(key, 0, end);
    if (!orders.view().redirects(wanted) || orders.isOwnCall()) return local;
    noteClient();
    CellComparator order = region.getRegion().getCellComparator();
    Deque<Result> rows = new ArrayDeque<>();
    for (Result row : target.get(wanted)) {
      if (order.compareRows(row.rawCells()[0], key, 0, key.length) > 0) break;
      rows.push(row);
    }
    // A client takes an empty answer for a table that does not exist, and gives up.
    if (rows.isEmpty()) return local;
    return Internals.override(local, "next", arguments -> {
      if (!rows.isEmpty()) ((List<Cell>) arguments[0]).addAll(rows.pop().listCells());
      return !rows.isEmpty();
    });
  }

  private void noteClient() {
    String address = RpcServer.getRemoteAddress().map(InetAddress::getHostAddress).orElse("?");
    clients.put(address + " " + RpcServer.getRequestUserName().orElse("?"), System.currentTimeMillis());
    if (clients.size() > MOST_CLIENTS) clients.remove(Collections.min(clients.entrySet(), Map.Entry.comparingByValue()).getKey());
  }
}
