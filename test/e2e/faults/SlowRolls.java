import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.coprocessor.ObserverContext;
import org.apache.hadoop.hbase.coprocessor.WALCoprocessor;
import org.apache.hadoop.hbase.coprocessor.WALCoprocessorEnvironment;
import org.apache.hadoop.hbase.coprocessor.WALObserver;

/** Pauses a roll where a slow DataNode does: the new file exists, and replication has not heard of it. */
public class SlowRolls implements WALCoprocessor, WALObserver {
  private static final long PAUSE_MS = 3_000;

  @Override
  public Optional<WALObserver> getWALObserver() {
    return Optional.of(this);
  }

  @Override
  public void preWALRoll(ObserverContext<? extends WALCoprocessorEnvironment> context, Path oldPath, Path newPath)
      throws IOException {
    if (oldPath == null) return;
    try {
      Thread.sleep(PAUSE_MS);
    } catch (InterruptedException interrupted) {
      throw new InterruptedIOException();
    }
  }
}
