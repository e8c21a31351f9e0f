package temporalhbase.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.CellUtil;
import org.apache.hadoop.hbase.io.hfile.HFileScanner;
import org.apache.hadoop.hbase.regionserver.TimeRangeTracker;
import org.apache.hadoop.hbase.util.Bytes;

import temporalhbase.Json;

/** What a store file's trailer and its file system say about it. `storeFileFacts` in store-file-verbs.ts describes the answer. */
public final class StoreFileFacts {
  private static final long MAX_EXACT = (1L << 53) - 1;

  private final List<String> fields = new ArrayList<>();

  private StoreFileFacts() {}

  /** @param mayBeCommon also asks for the checksum and for a row in the middle, which cost requests to DataNodes. */
  public static String read(Configuration conf, FileSystem files, String archivePath, boolean mayBeCommon) throws IOException {
    StoreFileFacts facts = new StoreFileFacts();
    try (OpenStoreFile file = new OpenStoreFile(conf, files, archivePath)) {
      facts.add("bytes", file.status.getLen());
      facts.add("modifiedMs", file.status.getModificationTime());
      facts.add("isEncrypted", file.status.isEncrypted());
      facts.add("cells", file.countCells());
      facts.addMetadata(file);
      facts.addRow("firstRow", file.readOptional("getFirstRowKey", byte[].class));
      facts.addRow("lastRow", file.readOptional("getLastRowKey", byte[].class));
      if (mayBeCommon && file.countCells() > 0) facts.addRow("middleRow", readMiddleRow(file));
      if (mayBeCommon && !hasCorruptBlock(files, file.status)) facts.addChecksum(readChecksum(files, file.status.getPath()));
    }
    return "{" + String.join(",", facts.fields) + "}";
  }

  private void addMetadata(OpenStoreFile file) throws IOException {
    addLong("maxSequenceId", file.readMetadata("MAX_SEQ_ID_KEY"));
    addLong("maxCellSequenceId", file.readMetadata("MAX_MEMSTORE_TS_KEY"));
    addLong("familyMarkers", file.readMetadata("DELETE_FAMILY_COUNT"));
    addLong("bulkLoadMs", file.readMetadata("BULKLOAD_TIMESTAMP"));
    byte[] keepsIds = file.readMetadata("SKIP_RESET_SEQ_ID");
    add("keepsSequenceIds", keepsIds != null && keepsIds.length == 1 && Bytes.toBoolean(keepsIds));
    add("newestTime", Json.quote(String.valueOf(parseNewestTime(file.readMetadata("TIMERANGE")))));
    add("replaces", parseCompactedNames(file.readMetadata("COMPACTION_EVENT_KEY")));
  }

  /** The index may have a shortened key that is no row. */
  private static byte[] readMiddleRow(OpenStoreFile file) throws IOException {
    Cell middle = file.readOptional("midKey", Cell.class);
    HFileScanner scanner = file.openScanner();
    return middle == null || scanner.seekTo(middle) == -1 ? null : CellUtil.cloneRow(OpenStoreFile.getCell(scanner));
  }

  private static long parseNewestTime(byte[] range) throws IOException {
    if (range == null) return Long.MAX_VALUE;
    Object tracker = OpenStoreFile.call(OpenStoreFile.find(TimeRangeTracker.class, "parseFrom", byte[].class), null, range);
    // A tracker that has seen no cell says -1. The servers take that for no limit, and read the file.
    long newest = ((TimeRangeTracker) tracker).getMax();
    return newest < 0 ? Long.MAX_VALUE : newest;
  }

  /** After "PBUF" comes a protobuf message whose only field is a list of names: a tag, a length as a varint, and the name. */
  private static List<String> parseCompactedNames(byte[] record) {
    List<String> names = new ArrayList<>();
    for (int at = "PBUF".length(); record != null && at < record.length;) {
      int length = 0;
      at += 1;
      for (int shift = 0; shift == 0 || record[at - 1] < 0; shift += 7) length |= (record[at++] & 0x7f) << shift;
      names.add(Json.quote(new String(record, at, length, StandardCharsets.UTF_8)));
      at += length;
    }
    return names;
  }

  /** HDFS tells the checksum of a block that it knows to be corrupt, since it reads no data for that (HB246). */
  private static boolean hasCorruptBlock(FileSystem files, FileStatus status) throws IOException {
    for (BlockLocation block : files.getFileBlockLocations(status, 0, status.getLen())) if (block.isCorrupt()) return true;
    return false;
  }

  /** A DataNode fails to sum checksums of the type NULL (HB246). A file without a checksum is read whole, which shows any damage. */
  private static FileChecksum readChecksum(FileSystem files, Path path) {
    try {
      return files.getFileChecksum(path);
    } catch (IOException error) {
      System.err.println("no checksum of " + path + ": " + error);
      return null;
    }
  }

  private void addChecksum(FileChecksum checksum) {
    if (checksum == null || checksum.getLength() == 0) return;
    add("checksum", "{\"algorithm\":" + Json.quote(checksum.getAlgorithmName()) + ",\"value\":\"" + Bytes.toHex(checksum.getBytes()) + "\"}");
  }

  /** A program that writes files for bulk loads can put any number there, and JSON would round a large one. */
  private void addLong(String name, byte[] value) throws IOException {
    if (value == null) return;
    long number = Bytes.toLong(value);
    if (number > MAX_EXACT || number < -MAX_EXACT) throw new IOException("a store file has the " + name + " " + number);
    add(name, number);
  }

  private void addRow(String name, byte[] row) {
    if (row != null) add(name, Json.quote(Bytes.toHex(row)));
  }

  private void add(String name, Object json) {
    fields.add(Json.quote(name) + ":" + json);
  }
}
