package temporalhbase.replay;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.KeyValue;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Delete;
import org.apache.hadoop.hbase.client.Mutation;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Table;

import temporalhbase.TaskMapper;

/**
 * Writes cells into the scratch tables, each row's in the order in which they come. A client may reorder the mutations of one
 * batch when it retries, so no batch has two of a row.
 */
final class RowWriter implements Closeable {
  private static final int BATCH_BYTES = 2 << 20;
  /** A server warns of more than 5,000 rows in a batch, or refuses them. */
  private static final int BATCH_ROWS = 4000;

  private final Connection connection;
  private final String[] tables;
  private final boolean[] countsOrder;
  private final ExecutorService sender = Executors.newSingleThreadExecutor();
  private Future<?> sending = CompletableFuture.completedFuture(null);
  /** By the table's number and the row. */
  private Map<Integer, Map<ByteBuffer, List<Mutation>>> batch = new HashMap<>();
  private int bytes;
  private int rows;

  RowWriter(Configuration conf) throws IOException {
    tables = conf.getStrings(TaskMapper.PREFIX + "into");
    countsOrder = new boolean[tables.length];
    for (int table : conf.getInts(TaskMapper.PREFIX + "countsOrder")) countsOrder[table] = true;
    connection = ConnectionFactory.createConnection(conf);
  }

  /** @param cells of one row, from one entry. */
  void add(int table, List<KeyValue> cells) throws IOException {
    byte[] row = CellUtil.cloneRow(cells.get(0));
    List<Mutation> mutations = batch.computeIfAbsent(table, unused -> new HashMap<>()).computeIfAbsent(ByteBuffer.wrap(row), unused -> {
      rows += 1;
      return new ArrayList<>();
    });
    // A delete hides a put whichever comes first, unless the family has NEW_VERSION_BEHAVIOR. So a busy row needs two mutations.
    int first = countsOrder[table] ? mutations.size() : 0;
    for (KeyValue cell : cells) {
      byte[] family = CellUtil.cloneFamily(cell);
      choose(mutations, first, cell).getFamilyCellMap().computeIfAbsent(family, unused -> new ArrayList<>()).add(cell);
      bytes += cell.getLength();
    }
    if (bytes >= BATCH_BYTES || rows >= BATCH_ROWS) sendBatch();
  }

  /** Returns when everything is written. */
  void finish() throws IOException {
    sendBatch();
    awaitSent();
  }

  @Override
  public void close() throws IOException {
    sender.shutdownNow();
    connection.close();
  }

  /** Of two equal keys in one mutation a server keeps the later. The put goes before the delete, which a compaction may drop. */
  private static Mutation choose(List<Mutation> mutations, int first, KeyValue cell) {
    boolean isPut = cell.getTypeByte() == KeyValue.Type.Put.getCode();
    for (Mutation known : mutations.subList(first, mutations.size())) if (known instanceof Put == isPut) return known;
    Mutation mutation = isPut ? new Put(CellUtil.cloneRow(cell)) : new Delete(CellUtil.cloneRow(cell));
    mutations.add(isPut ? first : mutations.size(), mutation);
    return mutation;
  }

  /** The next batch fills while this one is on its way. */
  private void sendBatch() throws IOException {
    awaitSent();
    Map<Integer, Map<ByteBuffer, List<Mutation>>> full = batch;
    batch = new HashMap<>();
    bytes = 0;
    rows = 0;
    sending = sender.submit(() -> {
      for (Map.Entry<Integer, Map<ByteBuffer, List<Mutation>>> each : full.entrySet())
        send(tables[each.getKey()], new ArrayList<>(each.getValue().values()));
      return null;
    });
  }

  private void send(String name, List<List<Mutation>> byRow) throws IOException, InterruptedException {
    try (Table table = connection.getTable(TableName.valueOf(name))) {
      for (int turn = 0; !byRow.isEmpty(); turn++) {
        List<Mutation> mutations = new ArrayList<>();
        for (List<Mutation> ofRow : byRow) mutations.add(ofRow.get(turn));
        table.batch(mutations, new Object[mutations.size()]);
        int sent = turn + 1;
        byRow.removeIf(ofRow -> ofRow.size() == sent);
      }
    }
  }

  private void awaitSent() throws IOException {
    try {
      sending.get();
    } catch (ExecutionException error) {
      throw new IOException(error.getCause());
    } catch (InterruptedException interrupted) {
      throw new InterruptedIOException(interrupted.toString());
    }
  }
}
