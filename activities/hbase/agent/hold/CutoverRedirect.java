package temporalhbase.hold;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.KeyValue;
import org.apache.hadoop.hbase.RegionTooBusyException;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Get;
import org.apache.hadoop.hbase.client.RegionInfo;
import org.apache.hadoop.hbase.client.RegionInfoBuilder;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.coprocessor.ObserverContext;
import org.apache.hadoop.hbase.coprocessor.RegionCoprocessorEnvironment;
import org.apache.hadoop.hbase.ipc.RpcServer;
import org.apache.hadoop.hbase.regionserver.RegionScanner;
import org.apache.hadoop.hbase.util.Bytes;

import temporalhbase.hold.MetaCallers.Caller;

/**
 * Runs in hbase:meta, and changes no row. When an application asks about a table that has moved, it gets the target's answer. There
 * are three questions (HB178): a look-up of one region is a reversed scan, a listing of all regions is a forward scan, and a Get
 * asks whether the table is enabled. The master, replication and the worker get the source's own rows.
 */
public final class CutoverRedirect extends HoldCoprocessor {
  static final Class<?>[] ALSO_NEEDED_IN_HOOKS = {TargetRegions.class, TableCopy.class, MetaCallers.class, Caller.class};
  private static final byte[] INFO = HConstants.CATALOG_FAMILY;
  private static final int MAX_CLIENTS = 1_000;
  private static final long FIRST_READ_TIMEOUT_MS = 5_000;
  private static final long FIRST_READ_POLL_MS = 10;

  /** When each client last asked for regions, by "address user". */
  private final Map<String, Long> clients = new ConcurrentHashMap<>();
  private TargetRegions target;
  private MetaCallers callers;

  /** hbase:meta waits a moment before it opens, since it would give out the source's regions until the orders are read. */
  @Override
  void begin() {
    for (long ms = 0; orders.view().isOlderThan(loadedNanos) && ms < FIRST_READ_TIMEOUT_MS; ms += FIRST_READ_POLL_MS)
      Orders.pause(FIRST_READ_POLL_MS);
    target = orders.target();
    callers = orders.metaCallers();
  }

  @Override
  String answerProbe() {
    View view = orders.view();
    String problem = target.findProblem(view.order);
    Map<String, Object> answer = new HashMap<>();
    answer.put("order", view.order.number);
    answer.put("redirected", view.order.listAll().stream().filter(view::redirects).toArray());
    answer.put("problem", problem == null ? callers.findProblem() : problem);
    answer.put("clients", clients);
    return Orders.JSON.toJson(answer);
  }

  /** A client asks for the table's state before it repeats a call, and would give up if someone has disabled the source's copy. */
  @Override
  public void preGetOp(ObserverContext<RegionCoprocessorEnvironment> context, Get get, List<Cell> cells) {
    if (answersProbe(context, get, cells)) return;
    attempt(() -> {
      callers.noteIfMaster(get);
      String wanted = Bytes.toString(get.getRow());
      if (!asksOnlyFor(HConstants.TABLE_FAMILY, get.getFamilyMap()) || !orders.view().redirects(wanted)) return;
      Caller caller = callers.getCurrent();
      TableCopy copy = target.get(wanted);
      // In doubt the source answers. A master that is starting needs this row before it can say who it is.
      if (orders.isOwnCall() || !callers.isIdentified(caller) || caller.isMaster || copy == null || copy.state.isEmpty()) return;
      cells.addAll(copy.state.listCells());
      context.bypass();
    });
  }

  /** A listing that cannot be answered yet is refused, and the client repeats it. */
  @Override
  public void preScannerOpen(ObserverContext<RegionCoprocessorEnvironment> context, Scan scan) throws IOException {
    String obstacle = attempt(() -> {
      String wanted = findMovedTable(scan);
      if (wanted == null || scan.isReversed()) return null;
      Caller caller = callers.getCurrent();
      if (!callers.isIdentified(caller)) return wanted + " was moved by temporal-hbase, which waits for an answer of the master";
      if (caller.isMaster || target.get(wanted) != null) return null;
      return wanted + " was moved by temporal-hbase, which does not know its new regions yet";
    }, null);
    if (obstacle != null) throw withoutStackTrace(new RegionTooBusyException(obstacle));
  }

  @Override
  public RegionScanner postScannerOpen(ObserverContext<RegionCoprocessorEnvironment> context, Scan scan, RegionScanner local) {
    return attempt(() -> redirect(scan, local), local);
  }

  @SuppressWarnings("unchecked")
  private RegionScanner redirect(Scan scan, RegionScanner local) throws IllegalAccessException {
    Caller caller = callers.getCurrent();
    // The asynchronous client limits the size of every answer, and the blocking one does not in a look-up (HB223).
    if (scan.isReversed() && scan.getMaxResultSize() <= 0) caller.isBlockingClient = true;
    String wanted = findMovedTable(scan);
    if (wanted == null || !scan.isReversed() && (!callers.isIdentified(caller) || caller.isMaster)) return local;
    noteClient();
    target.renewSoon(wanted);
    TableCopy copy = target.get(wanted);
    List<Result> found = copy == null ? Collections.emptyList() : copy.find(scan, environment.getRegion().getCellComparator());
    Iterator<Result> rows = (found.isEmpty() && scan.isReversed() ? toRegionWithoutServer(wanted) : found).iterator();
    return Internals.override(local, arguments -> {
      if (!rows.hasNext()) return false;
      for (Cell cell : rows.next().rawCells())
        ((List<Cell>) arguments[0]).add(caller.isBlockingClient ? raiseSequenceNumber(cell) : cell);
      return rows.hasNext();
    }, "next", "nextRaw");
  }

  /**
   * The redirected table whose regions this scan asks for, or null. A scan of several tables, or of other families, is no client's
   * way to find regions: it comes from an operator, from hbck or from serial replication.
   */
  private String findMovedTable(Scan scan) {
    String wanted = TargetRegions.toTable(scan.getStartRow());
    if (!orders.view().redirects(wanted) || !asksOnlyFor(INFO, scan.getFamilyMap()) || orders.isOwnCall()) return null;
    String stop = TargetRegions.toTable(scan.getStopRow());
    // gohbase ends a listing at the table's name and a dot. Clients of HBase 1 name no end, and stop by themselves.
    boolean isOfHBase1 = stop.isEmpty() && Bytes.toString(scan.getStartRow()).equals(wanted + ",," + HConstants.ZEROES);
    return scan.isReversed() || stop.equals(wanted) || stop.equals(wanted + ".") || isOfHBase1 ? wanted : null;
  }

  private static boolean asksOnlyFor(byte[] family, Map<byte[], ?> families) {
    return families.size() == 1 && families.containsKey(family);
  }

  /**
   * After this answer a client looks the region up again later. An empty one would mean that the table does not exist, and an
   * error would make the blocking client retry while it blocks its look-ups of all other tables.
   */
  private static List<Result> toRegionWithoutServer(String table) {
    RegionInfo region = RegionInfoBuilder.newBuilder(TableName.valueOf(table)).setRegionId(0).build();
    Cell cell = new KeyValue(region.getRegionName(), INFO, HConstants.REGIONINFO_QUALIFIER, 0L, RegionInfo.toByteArray(region));
    return Collections.singletonList(Result.create(new Cell[] {cell}));
  }

  /**
   * Of two regions with the same start key, the blocking client caches the one with the higher sequence number (HB222). So the
   * target's gets at least that of the source's. The asynchronous client needs the true number to follow a region that moves.
   */
  private Cell raiseSequenceNumber(Cell cell) {
    if (!CellUtil.matchingQualifier(cell, HConstants.SEQNUM_QUALIFIER)) return cell;
    byte[] row = CellUtil.cloneRow(cell);
    long number = Math.max(Bytes.toLong(CellUtil.cloneValue(cell)), attempt(() -> readSequenceNumberOnSource(row), 0L));
    return new KeyValue(row, INFO, HConstants.SEQNUM_QUALIFIER, cell.getTimestamp(), Bytes.toBytes(number));
  }

  private long readSequenceNumberOnSource(byte[] regionName) throws IOException {
    int idOffset = regionName.length;
    while (regionName[idOffset - 1] != ',') idOffset--;
    byte[] withoutId = Arrays.copyOf(regionName, idOffset);
    Scan sameStartKey = new Scan().withStartRow(withoutId).withStopRow(Bytes.add(withoutId, Bytes.toBytes(HConstants.NINES)));
    List<Cell> cells = new ArrayList<>();
    try (RegionScanner scanner = environment.getRegion().getScanner(sameStartKey.addColumn(INFO, HConstants.SEQNUM_QUALIFIER))) {
      long highest = 0;
      for (boolean hasMore = true; hasMore; cells.clear()) {
        hasMore = scanner.next(cells);
        for (Cell cell : cells) highest = Math.max(highest, Bytes.toLong(CellUtil.cloneValue(cell)));
      }
      return highest;
    }
  }

  private void noteClient() {
    String address = RpcServer.getRemoteAddress().map(InetAddress::getHostAddress).orElse(environment.getServerName().getHostname());
    clients.put(address + " " + RpcServer.getRequestUserName().orElse("?"), System.currentTimeMillis());
    if (clients.size() > MAX_CLIENTS) clients.remove(Collections.min(clients.entrySet(), Map.Entry.comparingByValue()).getKey());
  }
}
