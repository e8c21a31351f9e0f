import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.UUID;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.replication.BaseReplicationEndpoint;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hbase.wal.WAL;

/** An operator's own endpoint, like one for Kafka. It appends the table and the row of each cell to the file `feed.file`. */
public class FileFeed extends BaseReplicationEndpoint {
  @Override
  public boolean replicate(ReplicateContext batch) {
    try (OutputStream feed = new FileOutputStream(ctx.getPeerConfig().getConfiguration().get("feed.file"), true)) {
      for (WAL.Entry entry : batch.getEntries()) {
        for (Cell cell : entry.getEdit().getCells()) {
          feed.write(Bytes.toBytes(entry.getKey().getTableName() + " " + Bytes.toString(CellUtil.cloneRow(cell)) + "\n"));
        }
      }
      return true;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public UUID getPeerUUID() {
    return UUID.nameUUIDFromBytes(Bytes.toBytes("FileFeed"));
  }

  @Override
  public void start() {
    startAsync();
  }

  @Override
  public void stop() {
    stopAsync();
  }

  @Override
  protected void doStart() {
    notifyStarted();
  }

  @Override
  protected void doStop() {
    notifyStopped();
  }
}
