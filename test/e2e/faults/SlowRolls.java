import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.coprocessor.ObserverContext;
import org.apache.hadoop.hbase.coprocessor.WALCoprocessor;
import org.apache.hadoop.hbase.coprocessor.WALCoprocessorEnvironment;
import org.apache.hadoop.hbase.coprocessor.WALObserver;
import org.apache.hadoop.hbase.regionserver.wal.WALActionsListener;

/** Pauses a roll where a slow DataNode does: before replication hears of the new file, and before the server switches to it. */
public class SlowRolls implements WALCoprocessor, WALObserver, WALActionsListener {
  private static final long PAUSE_MS = 2_000;

  private boolean isListening;

  @Override
  public Optional<WALObserver> getWALObserver() {
    return Optional.of(this);
  }

  /** A coprocessor is called before all listeners. As the last listener, this class is also called after replication. */
  @Override
  public void preWALRoll(ObserverContext<? extends WALCoprocessorEnvironment> context, Path oldPath, Path newPath)
      throws IOException {
    if (oldPath == null) return;
    if (!isListening) context.getEnvironment().getWAL().registerWALActionsListener(this);
    isListening = true;
    pause();
  }

  @Override
  public void preLogRoll(Path oldPath, Path newPath) throws IOException {
    pause();
  }

  private static void pause() throws IOException {
    try {
      Thread.sleep(PAUSE_MS);
    } catch (InterruptedException interrupted) {
      throw new InterruptedIOException();
    }
  }
}
