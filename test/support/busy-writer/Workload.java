import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.client.BufferedMutator;
import org.apache.hadoop.hbase.client.Delete;
import org.apache.hadoop.hbase.client.Increment;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.Row;
import org.apache.hadoop.hbase.util.Bytes;

import site.ycsb.Utils;
import site.ycsb.generator.NumberGenerator;
import site.ycsb.generator.UniformLongGenerator;
import site.ycsb.generator.ZipfianGenerator;

/**
 * Chooses the writes, and is their ledger. Each row but the counters belongs to one thread, so its last write is known, and its
 * value follows from the number of that write.
 */
final class Workload {
  static final int THREADS = 4;
  static final byte[] FAMILY = {'f'};
  static final byte[] COLUMN = {'q'};

  private static final int COUNTERS = 20;
  private static final int MOST_NEW_ROWS = 30_000_000;
  private static final long HOUR_MS = 3_600_000;

  private final String kind;
  private final int rows;
  private final NumberGenerator choices;
  /** How often each row was written; 0 if it does not exist. */
  private final int[] versions;
  /** The newest timestamp of each row, where the client sets them. */
  private final long[] stampsMs;
  private final int[] nextRows = new int[THREADS];
  private final AtomicLongArray added = new AtomicLongArray(COUNTERS);
  /** Increments that failed for another reason than a fence, and so may have been applied. */
  private final AtomicLongArray unknown = new AtomicLongArray(COUNTERS);

  Workload(String kind, int rows) {
    this.kind = kind;
    this.rows = rows;
    choices = kind.equals("zipfian") ? new ZipfianGenerator(rows / THREADS) : new UniformLongGenerator(0, rows / THREADS - 1);
    versions = new int[rows + (kind.equals("rising") ? MOST_NEW_ROWS : 0)];
    stampsMs = new long[rows];
    Arrays.setAll(nextRows, thread -> rows + thread);
  }

  int getTtlSeconds() {
    return kind.equals("rising") ? 86_400 : HConstants.FOREVER;
  }

  void fill(BufferedMutator mutator) throws IOException {
    long stampMs = System.currentTimeMillis() - 2 * HOUR_MS;
    for (int row = 0; row < rows; row++) mutator.mutate(put(row, stampMs));
  }

  /** No row but a counter is written twice in one batch, since HBase promises no order there. */
  List<Row> nextBatch(int thread, int size) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    List<Row> batch = new ArrayList<>();
    Set<Integer> taken = new HashSet<>();
    int firstNewRow = nextRows[thread];
    while (batch.size() < size) {
      if ((kind.equals("zipfian") || kind.equals("mixed")) && random.nextInt(10) == 0) {
        batch.add(new Increment(toKey(-1 - random.nextInt(COUNTERS))).addColumn(FAMILY, COLUMN, 1));
      } else if (!kind.equals("rising")) {
        int row = choices.nextValue().intValue() * THREADS + thread;
        if (taken.add(row)) batch.add(kind.equals("mixed") && random.nextInt(20) == 0 ? delete(row) : put(row, stamp(row)));
      } else if (random.nextInt(20) == 0) {
        batch.add(delete(firstNewRow - THREADS * (1 + random.nextInt(10_000))));
      } else {
        batch.add(put(nextRows[thread], HConstants.LATEST_TIMESTAMP));
        nextRows[thread] += THREADS;
      }
    }
    return batch;
  }

  void noteAnswer(Row write, Object answer) {
    if (!(write instanceof Increment)) return;
    int counter = -1 - toRow(write.getRow());
    if (answer instanceof Result) added.incrementAndGet(counter);
    else if (!String.valueOf(answer).contains("read only")) unknown.incrementAndGet(counter);
  }

  long countIncrements() {
    return IntStream.range(0, COUNTERS).mapToLong(added::get).sum();
  }

  /** Rows with another value, rows that should not exist, and rows that are missing. */
  long countWrongRows(Iterable<Result> found) {
    long wrong = Arrays.stream(versions).filter(version -> version > 0).count();
    for (int counter = 0; counter < COUNTERS; counter++) wrong += added.get(counter) > 0 ? 1 : 0;
    for (Result result : found) {
      int row = toRow(result.getRow());
      if (row >= 0 && versions[row] == 0) wrong += 1;
      else if (isRight(row, result.getValue(FAMILY, COLUMN))) wrong -= 1;
    }
    return wrong;
  }

  private boolean isRight(int row, byte[] value) {
    if (row >= 0) return Arrays.equals(value, toValue(row));
    long more = Bytes.toLong(value) - added.get(-1 - row);
    return more >= 0 && more <= unknown.get(-1 - row);
  }

  private long stamp(int row) {
    if (kind.equals("tied")) return System.currentTimeMillis() / 1_000 * 1_000;
    if (!kind.equals("client-clock") && !kind.equals("back-dated")) return HConstants.LATEST_TIMESTAMP;
    long agoMs = kind.equals("back-dated") ? HOUR_MS : ThreadLocalRandom.current().nextInt(200);
    return stampsMs[row] = Math.max(stampsMs[row] + 1, System.currentTimeMillis() - agoMs);
  }

  private Put put(int row, long stampMs) {
    versions[row] += 1;
    return new Put(toKey(row)).addColumn(FAMILY, COLUMN, stampMs, toValue(row));
  }

  private Delete delete(int row) {
    versions[row] = 0;
    return new Delete(toKey(row));
  }

  private byte[] toValue(int row) {
    byte[] value = new byte[100];
    new SplittableRandom((long) row << 32 | versions[row]).nextBytes(value);
    return value;
  }

  /** A hexadecimal digit for the region, and then the number of the row. The keys of one region rise with that number. */
  private byte[] toKey(int row) {
    String hash = Long.toHexString(Utils.hash(row) | 1L << 63);
    String prefix = kind.equals("rising") ? hash.substring(15) : new StringBuilder(hash).reverse().toString();
    return Bytes.toBytes(prefix + "-" + (1_000_000_000L + row));
  }

  private static int toRow(byte[] key) {
    String text = Bytes.toString(key);
    return Integer.parseInt(text.substring(text.indexOf('-') + 1)) - 1_000_000_000;
  }
}
