package temporalhbase;

import java.io.IOException;
import java.io.Writer;

/** Copies closed WALs, one a task. Words: from, to, folder for what is not whole, bytes. The file is what FileCopy tells. */
public final class WalCopies extends TaskMapper {
  @Override
  protected void run(String name, String[] words, Writer out, Context context) throws IOException, InterruptedException {
    String[] tables = context.getConfiguration().getTrimmedStrings(PREFIX + "tables");
    FileCopy copy = new FileCopy(context.getConfiguration(), words[0], words[1], context);
    out.write(copy.draftedIn(words[2]).ofBytes(Long.parseLong(words[3])).ofWal(tables).make());
  }
}
