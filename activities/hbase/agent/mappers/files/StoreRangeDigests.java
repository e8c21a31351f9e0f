package temporalhbase.files;

import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.util.Progressable;

import temporalhbase.CellDigest;
import temporalhbase.Json;
import temporalhbase.RowSketch;
import temporalhbase.TaskMapper;

/**
 * Decodes the listed store files of a range, and digests each row. A mapper runs it, or an agent. range-tasks.ts describes the
 * words of a task and the files that it leaves.
 */
public final class StoreRangeDigests extends TaskMapper {
  /** Slots in each part, from the largest sketch down. The smallest one is in the task's own file. */
  private static final int[] LARGE_SKETCHES = {16_384, 1_024};
  private static final int SMALL_SKETCH = 64;
  private static final int DIGEST_BYTES = 16;
  private static final int PROGRESS_EVERY_CELLS = 10_000;

  @Override
  protected void run(String name, String[] words, Writer out, Context context) throws IOException {
    for (Map.Entry<String, String> file : digest(context.getConfiguration(), words, context).entrySet()) {
      if (file.getKey().isEmpty()) out.write(file.getValue());
      else publish(name + file.getKey(), file.getValue(), context);
    }
  }

  /** @return the text of each file by its suffix. The task's own file has none, and comes last. */
  public static Map<String, String> digest(Configuration conf, String[] words, Progressable progress) throws IOException {
    List<OpenStoreFile> opened = new ArrayList<>();
    try {
      Range range = new Range(words[1], progress);
      range.read(openStores(conf, words, opened));
      Map<String, String> files = new LinkedHashMap<>();
      for (int slots : LARGE_SKETCHES) files.put(".sketch-" + slots, range.sketch.foldTo(slots));
      files.put("", "{\"plan\":" + Json.quote(words[0]) + ",\"digest\":\"" + Bytes.toHex(range.digest.take()) + "\",\"sketch\":\""
          + range.sketch.foldTo(SMALL_SKETCH) + "\"}");
      return files;
    } finally {
      for (OpenStoreFile file : opened) file.close();
    }
  }

  private static List<Store> openStores(Configuration conf, String[] words, List<OpenStoreFile> opened) throws IOException {
    FileSystem files = new Path(conf.get("hbase.rootdir")).getFileSystem(conf);
    long untilMs = Long.parseLong(words[2]);
    long nowMs = Long.parseLong(words[3]);
    List<Store> stores = new ArrayList<>();
    for (String word : Arrays.copyOfRange(words, 4, words.length)) {
      String[] fields = word.split(",", 6);
      if (fields[0].equals("store")) {
        StoreRules.Times times = new StoreRules.Times(Long.parseLong(fields[2]), untilMs, nowMs);
        stores.add(new Store(new StoreRules(Integer.parseInt(fields[1]), times, parseCommon(fields))));
        continue;
      }
      OpenStoreFile file = new OpenStoreFile(conf, files, fields[5]);
      opened.add(file);
      if (file.status.getLen() != Long.parseLong(fields[1]))
        throw new IOException(file.status.getPath() + " has " + file.status.getLen() + " bytes, and had " + fields[1]);
      Long loadedSequenceId = fields[4].isEmpty() ? null : Long.valueOf(fields[4]);
      FileCursor cursor = new FileCursor(file.openScanner(), toBytes(fields[3]), opened.size(), loadedSequenceId);
      cursor.seek(toBytes(fields[2]));
      if (cursor.cell != null) stores.get(stores.size() - 1).cursors.add(cursor);
    }
    return stores;
  }

  /** A sixth field says that no common file has a family marker. */
  private static StoreRules.Common parseCommon(String[] fields) {
    return fields[3].isEmpty() ? null : new StoreRules.Common(Long.parseLong(fields[3]), Long.parseLong(fields[4]), fields.length < 6);
  }

  private static byte[] toBytes(String hex) {
    return hex.isEmpty() ? new byte[0] : Bytes.fromHex(hex);
  }

  private static final class Store {
    final PriorityQueue<FileCursor> cursors = new PriorityQueue<>();
    final StoreRules rules;

    Store(StoreRules rules) {
      this.rules = rules;
    }
  }

  private static final class Range {
    final CellDigest digest = new CellDigest(true);
    final RowSketch sketch = new RowSketch();
    private final CellDigest rowDigest = new CellDigest(true);
    private final byte[] side;
    private final Progressable progress;
    private long cells;

    Range(String side, Progressable progress) throws IOException {
      this.side = Bytes.toBytes(side);
      this.progress = progress;
    }

    void read(List<Store> stores) throws IOException {
      for (byte[] row = findNextRow(stores); row != null; row = findNextRow(stores)) {
        boolean hasDigest = false;
        for (Store store : stores) hasDigest |= readRow(store, row);
        if (!hasDigest) continue;
        byte[] ofRow = Arrays.copyOf(rowDigest.take(), DIGEST_BYTES);
        sketch.add(row, ofRow);
        digest.addBytes(ofRow);
      }
    }

    private static byte[] findNextRow(List<Store> stores) {
      byte[] row = null;
      for (Store store : stores) {
        FileCursor first = store.cursors.peek();
        if (first != null && (row == null || first.compareRow(row) < 0)) row = CellUtil.cloneRow(first.cell);
      }
      return row;
    }

    /** @return whether anything has entered the row's digest. */
    private boolean readRow(Store store, byte[] row) throws IOException {
      boolean hasDigest = false;
      store.rules.beginRow();
      while (!store.cursors.isEmpty() && store.cursors.peek().compareRow(row) == 0) {
        FileCursor cursor = store.cursors.poll();
        StoreRules.Verdict verdict = store.rules.judge(cursor.cell, cursor.sequenceId);
        if (verdict != StoreRules.Verdict.LEAVE_OUT) {
          rowDigest.add(cursor.cell);
          hasDigest = true;
        }
        // The other side cannot have this digest, so the sketches name the row.
        if (verdict == StoreRules.Verdict.LIST_ROW) rowDigest.addBytes(side);
        cursor.advance();
        if (cursor.cell != null) store.cursors.add(cursor);
        if (++cells % PROGRESS_EVERY_CELLS == 0) progress.progress();
      }
      return hasDigest;
    }
  }
}
