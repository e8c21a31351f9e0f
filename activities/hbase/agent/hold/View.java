package temporalhbase.hold;

import java.util.concurrent.TimeUnit;

/** What a server knew of a hold at one moment, and what follows from that for each table. */
final class View {
  static final String CUT_OVER = "cut-over";
  static final String UNFENCE = "unfence";

  /**
   * A held table serves reads for this long after its server last found no mark, and the redirect begins this long after a server
   * has found one. So no server serves a stale read, although none hears from another. READ_LEASE_MS in orders.ts is the same time.
   */
  private static final long READ_LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  enum Stage {
    OPEN,
    /** The attempt has no mark yet. */
    HOLDING,
    /** The mark says cut-over, and no one may write. */
    MARKED,
    /** Applications stay away. READONLY decides about replication, so that a rollback can catch up. */
    MOVED
  }

  final Order order;
  /** What the mark says, or null. */
  final String decision;
  private final long lookedNanos;
  private final long decidedNanos;

  private View(Order order, String decision, long lookedNanos, long decidedNanos) {
    this.order = order;
    this.decision = decision;
    this.lookedNanos = lookedNanos;
    this.decidedNanos = decidedNanos;
  }

  static View unread() {
    return new View(new Order(), null, System.nanoTime() - TimeUnit.DAYS.toNanos(1), 0);
  }

  View next(Order newest, String decided, long startedNanos) {
    boolean wasDecided = decision != null && order.mark.equals(newest.mark);
    return new View(newest, decided, startedNanos, wasDecided ? decidedNanos : System.nanoTime());
  }

  boolean isOlderThan(long nanos) {
    return lookedNanos - nanos < 0;
  }

  boolean isUndecided() {
    return order.mark != null && decision == null;
  }

  Stage stageOf(String table) {
    if (order.moved.contains(table)) return Stage.MOVED;
    if (order.mark == null || UNFENCE.equals(decision) || !order.tables.contains(table)) return Stage.OPEN;
    return decision == null ? Stage.HOLDING : Stage.MARKED;
  }

  boolean hasMoved(String table) {
    Stage stage = stageOf(table);
    return stage == Stage.MARKED || stage == Stage.MOVED;
  }

  /** Whether applications may already be writing this table on the target. */
  boolean mayBeStale(String table) {
    Stage stage = stageOf(table);
    if (order.target == null || stage == Stage.OPEN) return false;
    return stage != Stage.HOLDING || System.nanoTime() - lookedNanos > READ_LEASE_NANOS;
  }

  boolean redirects(String table) {
    Stage stage = stageOf(table);
    if (order.target == null) return false;
    return stage == Stage.MOVED || stage == Stage.MARKED && System.nanoTime() - decidedNanos > READ_LEASE_NANOS;
  }
}
