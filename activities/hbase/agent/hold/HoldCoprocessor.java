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

  RegionCoprocessorEnvironment region;
  String table;
  /** It is null in a clone of the table, for which HBase then calls no hook. */
  Orders orders;

  /**
   * A reload of the configuration can replace the instance of an open region, with neither a stop nor the hooks of an opening (HB179).
   * So this takes over what the instance before had.
   */
  abstract void begin();

  abstract String answerProbe();

  @Override
  public void start(CoprocessorEnvironment environment) throws IOException {
    // HBase does the same later, where a class that the jar lacks would abort the server (HB180).
    for (Class<?> type = getClass(); type != Object.class; type = type.getSuperclass()) type.getDeclaredMethods();
    region = (RegionCoprocessorEnvironment) environment;
    table = region.getRegionInfo().getTable().getNameAsString();
    if (!table.equals(region.getConfiguration().get("temporal-hbase.table"))) return;
    orders = Orders.join(region);
    begin();
  }

  @Override
  public void stop(CoprocessorEnvironment environment) {
    if (orders != null) orders.leave(region.getRegion());
  }

  @Override
  public Optional<RegionObserver> getRegionObserver() {
    return orders == null ? Optional.empty() : Optional.of(this);
  }

  @Override
  public void preOpen(ObserverContext<RegionCoprocessorEnvironment> context) {
    attempt(() -> Internals.restoreAbortForOthers(region));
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

  /** An error that left a hook would fail the client's call, or keep the region from opening. */
  <T> T attempt(Callable<T> work, T otherwise) {
    try {
      return work.call();
    } catch (Throwable error) {
      Orders.LOG.warn("A hook of the hold has failed in {}", table, error);
      return otherwise;
    }
  }
}
