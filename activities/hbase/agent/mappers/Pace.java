package temporalhbase;

import java.util.concurrent.locks.LockSupport;

import org.apache.hadoop.util.Progressable;

/** Keeps one thread to a bandwidth, and reports meanwhile that it is alive. */
public final class Pace {
  private static final long MAX_PAUSE_NANOS = 1_000_000_000L;

  private final long bandwidthMb;
  private final Progressable progress;
  private final long startedNanos = System.nanoTime();
  private long bytes;

  /** @param bandwidthMb MB in a second, or 0 for no limit. */
  public Pace(long bandwidthMb, Progressable progress) {
    this.bandwidthMb = bandwidthMb;
    this.progress = progress;
  }

  /** Returns when these further bytes fit into the bandwidth. */
  public void pass(long count) {
    bytes += count;
    progress.progress();
    if (bandwidthMb == 0) return;
    long dueNanos = startedNanos + (long) (1e9 * bytes / (bandwidthMb << 20));
    while (System.nanoTime() - dueNanos < 0) {
      LockSupport.parkNanos(Math.min(MAX_PAUSE_NANOS, dueNanos - System.nanoTime()));
      progress.progress();
    }
  }
}
