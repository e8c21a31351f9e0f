package temporalhbase.proof;

import java.io.IOException;
import java.io.Writer;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.util.Bytes;
import temporalhbase.TaskMapper;

/**
 * Sums closed WALs of one group in their order. Words: "file uri bytes startedMs" for each WAL. That file gets the one page that
 * {@link WalRows} tells of the whole WAL. A WAL that lists too many rows for one page gets no file. wal-summaries.ts has the settings.
 */
public final class WalSummaries extends TaskMapper {
  private static final int WORDS_OF_WAL = 4;
  private static final int MAX_ROWS = 100_000;
  private static final int MAX_CHARS = 8 << 20;

  @Override
  protected void run(String name, String[] words, Writer out, Context context) throws IOException {
    Configuration conf = context.getConfiguration();
    String tail = null;
    for (int at = 0; at < words.length; at += WORDS_OF_WAL) {
      try (WalRows reading = open(conf, words[at + 1], Long.parseLong(words[at + 2]))) {
        CellOrder order = askForOrder(reading, conf, Long.parseLong(words[at + 3]), tail);
        String page = reading.read(MAX_ROWS, context);
        if (!reading.hasMore() && page.length() <= MAX_CHARS) publish(words[at], page, context);
        tail = order == null || reading.hasMore() ? null : order.tellTail();
      }
    }
  }

  private static WalRows open(Configuration conf, String uri, long bytes) throws IOException {
    WalRows reading = new WalRows(conf, uri, bytes, conf.getStrings(PREFIX + "tables"), conf.getLong(PREFIX + "since", 0));
    reading.nameFutureRows(conf.getLong(PREFIX + "future", Long.MAX_VALUE));
    // "table listedFromMs listedUntilMs", and then the families that are left out, in hex.
    for (String summed : conf.getStrings(PREFIX + "summed")) {
      String[] words = summed.split(" ");
      String[] leftOut = new String[words.length - 3];
      for (int at = 0; at < leftOut.length; at++) leftOut[at] = Bytes.toString(Bytes.fromHex(words[3 + at]));
      reading.sum(words[0], new CellSums(conf.get(PREFIX + "salt"), leftOut), Long.parseLong(words[1]), Long.parseLong(words[2]));
    }
    reading.listAllIfCutOff();
    reading.tellIds();
    reading.count(new ReplicatedCells(conf.get(PREFIX + "source"), conf.getTrimmedStrings(PREFIX + "left-out")));
    return reading;
  }

  /** @return null on the target. */
  private static CellOrder askForOrder(WalRows reading, Configuration conf, long startedMs, String tail) {
    String rules = conf.get(PREFIX + "order");
    if (rules == null) return null;
    // "windowMs skewMs sampleOneIn"
    String[] words = rules.split(" ");
    CellOrder order = new CellOrder(Long.parseLong(words[0]), Long.parseLong(words[1]), startedMs, tail);
    reading.listOrderDependent(order, Long.parseLong(words[2]));
    return order;
  }
}
