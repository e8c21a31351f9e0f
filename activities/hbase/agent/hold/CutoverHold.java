package temporalhbase.hold;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import com.google.protobuf.Message;
import com.google.protobuf.Service;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CoprocessorEnvironment;
import org.apache.hadoop.hbase.DoNotRetryIOException;
import org.apache.hadoop.hbase.NotServingRegionException;
import org.apache.hadoop.hbase.RegionTooBusyException;
import org.apache.hadoop.hbase.client.CheckAndMutate;
import org.apache.hadoop.hbase.client.CheckAndMutateResult;
import org.apache.hadoop.hbase.client.Get;
import org.apache.hadoop.hbase.client.Mutation;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.coprocessor.EndpointObserver;
import org.apache.hadoop.hbase.coprocessor.ObserverContext;
import org.apache.hadoop.hbase.coprocessor.RegionCoprocessorEnvironment;
import org.apache.hadoop.hbase.ipc.RpcServer;
import org.apache.hadoop.hbase.regionserver.InternalScanner;
import org.apache.hadoop.hbase.regionserver.MiniBatchOperationInProgress;
import org.apache.hadoop.hbase.regionserver.Region;
import org.apache.hadoop.hbase.regionserver.RegionScanner;
import org.apache.hadoop.hbase.util.Pair;
import org.apache.hadoop.hbase.wal.WALEdit;
import org.apache.hadoop.hbase.wal.WALKey;

import temporalhbase.hold.View.Stage;

/**
 * Runs in each region of a table that cuts over; begin to read here. It refuses calls with the error of a region that has just
 * moved, so a stock client looks the region up again and repeats the call. CutoverRedirect answers that look-up.
 *
 * <pre>
 *           an order names a mark           the mark says            an order lists the
 *           that does not exist yet         "cut-over"               table as moved
 *     OPEN ------------------------&gt; HOLDING ------------&gt; MARKED --------------------&gt; MOVED
 *       ^                               |                                                 |
 *       +--- the mark says "unfence" ---+                                                 |
 *       +--------------------------- a rollback brings the clients back ------------------+
 *
 *                            OPEN          HOLDING   MARKED       MOVED
 *     applications           read, write   read      redirected   redirected (without a redirect: read)
 *     worker, replication    read, write   read      read         read; write unless READONLY
 * </pre>
 *
 * Orders and marks are files in HDFS: Orders reads them, and View derives the stage. docs/internals/hold.md has the argument, and
 * docs/internals/hbase-facts.md the facts that comments cite as HB and a number.
 */
public final class CutoverHold extends HoldCoprocessor implements EndpointObserver {
  private static final Map<Region, Set<Thread>> WRITERS = new ConcurrentHashMap<>();

  /** The handlers that were allowed to write, and have not finished. */
  private Set<Thread> writers;
  private boolean isReadOnly;

  @Override
  void begin() {
    writers = WRITERS.computeIfAbsent(environment.getRegion(), opened -> ConcurrentHashMap.newKeySet());
    isReadOnly = environment.getRegion().getTableDescriptor().isReadOnly() && environment.getRegionInfo().getReplicaId() == 0;
  }

  @Override
  public Optional<EndpointObserver> getEndpointObserver() {
    return orders == null ? Optional.empty() : Optional.of(this);
  }

  /**
   * A table that has moved is READONLY, in case a region opens without this class. But a client gives up on that error, so this
   * class switches HBase's check off, and makes it again after it has sent the applications away.
   */
  @Override
  public void postOpen(ObserverContext<RegionCoprocessorEnvironment> context) {
    if (isReadOnly) attempt(() -> Internals.setReadOnlyCheck(environment.getRegion(), false));
  }

  @Override
  public void stop(CoprocessorEnvironment given) {
    if (isReadOnly) attempt(() -> Internals.setReadOnlyCheck(environment.getRegion(), true));
    WRITERS.remove(environment.getRegion());
    super.stop(given);
  }

  /** This reads the stage and then the writers, and admit() notes its writer and then reads the stage. So no write escapes both. */
  @Override
  String answerProbe() {
    View view = orders.view();
    Stage stage = view.stageOf(table);
    boolean isWriting = stage == Stage.HOLDING && !writers.isEmpty();
    String word = view.isOlderThan(loadedNanos) ? "UNREAD" : isWriting ? "WRITING" : stage.name();
    return view.order.number + " " + word + " " + environment.getRegionInfo().getEncodedName() + " " + environment.getServerName();
  }

  private void admit() throws IOException {
    Thread handler = Thread.currentThread();
    // A large batch is written in parts, and is not cut between them.
    if (writers.contains(handler)) return;
    requireWritable();
    writers.add(handler);
    try {
      requireWritable();
    } catch (IOException refusal) {
      writers.remove(handler);
      throw refusal;
    }
  }

  private void requireWritable() throws IOException {
    requireReadable();
    if (isReadOnly) throw new DoNotRetryIOException("region is read only");
    Stage stage = orders.view().stageOf(table);
    if (stage != Stage.OPEN && !(stage == Stage.MOVED && orders.isOwnCall())) throw toRefusal();
  }

  private void requireReadable() throws IOException {
    View view = orders.view();
    // This server may have missed an order before it got the region, so it serves only when it has read the orders since.
    boolean isUnread = view.isOlderThan(loadedNanos) && Internals.isCallOfConnection();
    if (isUnread || view.mayBeStale(table) && !orders.isOwnCall()) throw toRefusal();
  }

  private IOException toRefusal() {
    String state = orders.view().hasMoved(table) ? " was moved to another cluster" : " is held";
    return withoutStackTrace(new NotServingRegionException(table + state + " by a cutover of temporal-hbase"));
  }

  /**
   * A client calls an endpoint once for each region in its cache. If it repeated those calls on a target with other borders, it
   * would count rows twice or miss them (HB224). So such a call waits here, and fails after the mark.
   */
  private void requireSameBorders() throws IOException {
    View view = orders.view();
    if (view.order.target == null || orders.isOwnCall()) return;
    TableCopy copy = orders.target().get(table);
    if (view.stageOf(table) == Stage.OPEN || copy != null && copy.hasBordersOf(environment.getRegionInfo())) return;
    // After this error a client comes back to the same region.
    if (copy == null || !view.hasMoved(table)) throw withoutStackTrace(new RegionTooBusyException(toRefusal().getMessage()));
    throw withoutStackTrace(new DoNotRetryIOException(toRefusal().getMessage() + ", where its regions have other borders. "
        + "Call RegionLocator.clearRegionLocationCache() or connect again, and then repeat the call of the endpoint."));
  }

  /** Every put, delete, increment and append comes by here, alone or in any kind of batch. */
  @Override
  public void preBatchMutate(ObserverContext<RegionCoprocessorEnvironment> context, MiniBatchOperationInProgress<Mutation> batch)
      throws IOException {
    admit();
  }

  /** A RowProcessor writes without a batch. */
  @Override
  public void preWALAppend(ObserverContext<RegionCoprocessorEnvironment> context, WALKey key, WALEdit edit) throws IOException {
    admit();
  }

  @Override
  public void postCloseRegionOperation(ObserverContext<RegionCoprocessorEnvironment> context, Region.Operation operation) {
    if (operation == Region.Operation.BATCH_MUTATE || operation == Region.Operation.ANY) writers.remove(Thread.currentThread());
  }

  /** The load counts until its call is answered, since no hook follows if a later coprocessor refuses it. */
  @Override
  public void preBulkLoadHFile(ObserverContext<RegionCoprocessorEnvironment> context, List<Pair<byte[], String>> files)
      throws IOException {
    admit();
    Thread handler = Thread.currentThread();
    RpcServer.getCurrentCall().ifPresent(call -> call.setCallBack(() -> writers.remove(handler)));
  }

  /** A check that fails writes nothing, but its answer would be stale. */
  @Override
  public CheckAndMutateResult preCheckAndMutate(ObserverContext<RegionCoprocessorEnvironment> context, CheckAndMutate check,
      CheckAndMutateResult result) throws IOException {
    requireWritable();
    return result;
  }

  @Override
  public void preGetOp(ObserverContext<RegionCoprocessorEnvironment> context, Get get, List<Cell> cells) throws IOException {
    if (!answersProbe(context, get, cells)) requireReadable();
  }

  @Override
  public void preScannerOpen(ObserverContext<RegionCoprocessorEnvironment> context, Scan scan) throws IOException {
    requireReadable();
  }

  /** A client resumes a scan at the read point that it was given, which would hide rows on the target (HB177). So it gets none. */
  @Override
  public RegionScanner postScannerOpen(ObserverContext<RegionCoprocessorEnvironment> context, Scan scan, RegionScanner scanner) {
    if (orders.view().order.target == null || orders.isOwnCall()) return scanner;
    return attempt(() -> Internals.override(scanner, none -> 0L, "getMvccReadPoint"), scanner);
  }

  @Override
  public boolean preScannerNext(ObserverContext<RegionCoprocessorEnvironment> context, InternalScanner scanner, List<Result> rows,
      int limit, boolean hasMore) throws IOException {
    requireReadable();
    return hasMore;
  }

  /** An endpoint may write, and its client repeats only a call that was refused before it began. */
  @Override
  public Message preEndpointInvocation(ObserverContext<RegionCoprocessorEnvironment> context, Service service, String method,
      Message request) throws IOException {
    // HBase's own endpoint for several rows is called for one region only, and checks that it has all of them.
    if (!service.getDescriptorForType().getName().equals("MultiRowMutationService")) requireSameBorders();
    if (isReadOnly) requireReadable();
    else requireWritable();
    return request;
  }
}
