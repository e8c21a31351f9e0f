package temporalhbase.hold;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CoprocessorEnvironment;
import org.apache.hadoop.hbase.KeyValue;
import org.apache.hadoop.hbase.client.Get;
import org.apache.hadoop.hbase.coprocessor.ObserverContext;
import org.apache.hadoop.hbase.coprocessor.RegionCoprocessor;
import org.apache.hadoop.hbase.coprocessor.RegionCoprocessorEnvironment;
import org.apache.hadoop.hbase.coprocessor.RegionObserver;
import org.apache.hadoop.hbase.util.Bytes;

/** What both coprocessors do: they follow the orders of their hold, and answer the worker's probes. */
abstract class HoldCoprocessor implements RegionCoprocessor, RegionObserver {
  private static final byte[] ANSWER = Bytes.toBytes("hold");
  /** Java loads a class at its first use. A jar that lacks one of these must fail now, where HBase only logs it. */
  static final Class<?>[] NEEDED_IN_HOOKS = {Action.class, View.Stage.class};

  final long loadedNanos = System.nanoTime();
  RegionCoprocessorEnvironment environment;
  String table;
  /** It is null in a clone of the table, for which HBase then calls no hook. */
  Orders orders;

  /**
   * A reload of the configuration can replace the instance in an open region, and calls neither stop() nor the hooks of an opening
   * (HB179). So whatever must outlive an instance is kept elsewhere, and this method picks it up.
   */
  abstract void begin();

  /** A probe is a Get by which the worker asks what this server does. */
  abstract String answerProbe();

  @Override
  public void start(CoprocessorEnvironment given) throws IOException {
    // HBase does the same later, where a class that the jar lacks would abort the server (HB180).
    for (Class<?> type = getClass(); type != Object.class; type = type.getSuperclass()) type.getDeclaredMethods();
    environment = (RegionCoprocessorEnvironment) given;
    table = environment.getRegionInfo().getTable().getNameAsString();
    if (!table.equals(environment.getConfiguration().get("temporal-hbase.table"))) return;
    orders = Orders.join(environment);
    begin();
  }

  @Override
  public void stop(CoprocessorEnvironment given) {
    if (orders != null) orders.leave(environment.getRegion());
  }

  @Override
  public Optional<RegionObserver> getRegionObserver() {
    return orders == null ? Optional.empty() : Optional.of(this);
  }

  @Override
  public void preOpen(ObserverContext<RegionCoprocessorEnvironment> context) {
    attempt(() -> Internals.restoreAbortForOthers(environment));
  }

  /** A client gets the stack trace as text for each row of a batch, and keeps that of every try until the batch ends (HB183). */
  static IOException withoutStackTrace(IOException refusal) {
    refusal.setStackTrace(new StackTraceElement[0]);
    return refusal;
  }

  boolean answersProbe(ObserverContext<RegionCoprocessorEnvironment> context, Get get, List<Cell> cells) {
    if (!orders.takesProbe(get)) return false;
    cells.add(new KeyValue(get.getRow(), ANSWER, ANSWER, Bytes.toBytes(attempt(this::answerProbe, ""))));
    context.bypass();
    return true;
  }

  interface Action {
    void run() throws Exception;
  }

  void attempt(Action action) {
    attempt(() -> {
      action.run();
      return null;
    }, null);
  }

  /** Logs any error and continues. If it left the hook, it would fail the client's call, or keep the region from opening. */
  <T> T attempt(Callable<T> work, T otherwise) {
    try {
      return work.call();
    } catch (Throwable error) {
      Orders.LOG.warn("A hook of the hold has failed in {}", table, error);
      return otherwise;
    }
  }
}
