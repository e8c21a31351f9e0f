package temporalhbase;

import java.io.IOException;
import java.io.Writer;

/**
 * Reads or copies files, and compares each with its digest. Four words for each: from, to, bytes, sha256. A file whose two names
 * are equal is only read. The task ends at the first one that differs, and its file has the number of that one; otherwise it is empty.
 */
public final class CheckedCopies extends TaskMapper {
  @Override
  protected void run(String name, String[] words, Writer out, Context context) throws IOException {
    for (int at = 0; at < words.length; at += 4) {
      FileCopy copy = new FileCopy(context.getConfiguration(), words[at], words[at + 1], context);
      if (copy.ofBytes(Long.parseLong(words[at + 2])).make().contains("\"" + words[at + 3] + "\"")) continue;
      out.write(String.valueOf(at / 4));
      return;
    }
  }
}
