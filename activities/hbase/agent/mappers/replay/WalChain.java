package temporalhbase.replay;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipException;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.KeyValue;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.io.BytesWritable;
import org.apache.hadoop.io.LongWritable;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.mapreduce.Mapper;

import temporalhbase.LinkedFile;
import temporalhbase.LocalWal;
import temporalhbase.Pace;
import temporalhbase.Portable;
import temporalhbase.TaskMapper;
import temporalhbase.WalEntries;
import temporalhbase.WalReading;

/**
 * Replays the WALs of one group of one server, oldest first, which is the order of their regions' entries (H45). A region that
 * has opened meanwhile continues other WALs or other regions, so its entries go to {@link RowsInOrder}.
 *
 * <p>A task's list, `<name>.wals`, has a line "uri sha256" for each WAL. Its file has the number of entries that were read, or
 * the URI of a damaged WAL.
 */
public final class WalChain extends Mapper<LongWritable, Text, BytesWritable, BytesWritable> {
  /** Markers, and the updates of Phoenix's indexes. */
  private static final byte[] META_FAMILY = Bytes.toBytes("METAFAMILY");

  private List<String> tables;
  private Set<String> opened;
  private long fromMs;
  private long toMs;
  private long entries;

  @Override
  protected void setup(Context context) throws IOException {
    Configuration conf = context.getConfiguration();
    tables = Arrays.asList(conf.getStrings(TaskMapper.PREFIX + "tables"));
    opened = new HashSet<>(Arrays.asList(TaskMapper.read("opened", context).split("\n")));
    fromMs = Long.parseLong(conf.get(TaskMapper.PREFIX + "fromMs"));
    toMs = Long.parseLong(conf.get(TaskMapper.PREFIX + "toMs"));
  }

  @Override
  protected void map(LongWritable at, Text task, Context context) throws IOException, InterruptedException {
    TaskMapper.publish(task.toString(), replay(TaskMapper.read(task + ".wals", context).split("\n"), context), context);
  }

  private String replay(String[] lines, Context context) throws IOException, InterruptedException {
    Configuration conf = context.getConfiguration();
    Pace pace = new Pace(conf.getLong(TaskMapper.PREFIX + "bandwidthMb", 0), context);
    entries = 0;
    // The working folder is the job's or the container's, and goes with it.
    try (RowWriter writer = new RowWriter(conf); LocalWal local = new LocalWal(conf, ".")) {
      for (String line : lines) {
        String uri = line.substring(0, line.lastIndexOf(' '));
        if (!line.endsWith(" " + fetch(local, uri, pace))) return uri;
        try (WalReading reading = local.open()) {
          while (reading.next(context)) take(reading.entry(), writer, context);
        }
      }
      writer.finish();
    }
    return String.valueOf(entries);
  }

  /** @return the WAL's digest, or null if it is too damaged to have one. */
  private static String fetch(LocalWal local, String uri, Pace pace) throws IOException {
    try {
      return local.fetch(new Path(uri), pace).sha256();
    } catch (IOException error) {
      if (error instanceof ZipException || error instanceof EOFException || LinkedFile.isDamage(error)) return null;
      throw error;
    }
  }

  private void take(WalEntries entry, RowWriter writer, Context context) throws IOException, InterruptedException {
    if (entry.writtenMs < fromMs || entry.writtenMs > toMs) return;
    entries += 1;
    int table = tables.indexOf(entry.table.getNameAsString());
    if (table < 0) return;
    boolean isLater = opened.contains(Bytes.toString(entry.region));
    int place = 0;
    for (List<KeyValue> row : toRows(entry.cells)) {
      if (isLater) context.write(RowsInOrder.toKey(table, row.get(0), entry.sequenceId, place++), RowsInOrder.toValue(row));
      else writer.add(table, row);
    }
  }

  /** An entry has the cells of a whole batch, in which a row may come more than once. */
  private static List<List<KeyValue>> toRows(List<Cell> cells) {
    List<List<KeyValue>> rows = new ArrayList<>();
    List<KeyValue> row = null;
    for (Cell cell : cells) {
      if (CellUtil.matchingFamily(cell, META_FAMILY)) continue;
      if (row == null || !isSameRow(row.get(0), cell)) rows.add(row = new ArrayList<>());
      row.add(Portable.toKeyValue(cell));
    }
    return rows;
  }

  private static boolean isSameRow(Cell one, Cell other) {
    return Bytes.equals(
        one.getRowArray(), one.getRowOffset(), one.getRowLength(), other.getRowArray(), other.getRowOffset(), other.getRowLength());
  }
}
