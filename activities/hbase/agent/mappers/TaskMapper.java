package temporalhbase;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.IOUtils;
import org.apache.hadoop.io.LongWritable;
import org.apache.hadoop.io.NullWritable;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.mapreduce.InputSplit;
import org.apache.hadoop.mapreduce.JobContext;
import org.apache.hadoop.mapreduce.Mapper;
import org.apache.hadoop.mapreduce.TaskAttemptContext;
import org.apache.hadoop.mapreduce.lib.input.FileSplit;
import org.apache.hadoop.mapreduce.lib.input.NLineInputFormat;

/**
 * What mapper_job.rb runs: a task takes one line, its name and its words, and leaves a file of that name, whole or not at
 * all. Only classes and methods that HBase 1.4 to 2.6 share. After a change: node scripts/build-mappers.mjs
 */
public abstract class TaskMapper extends Mapper<LongWritable, Text, NullWritable, NullWritable> {
  /** Of the job's own settings. */
  public static final String PREFIX = "temporalhbase.";

  /** Does one task; what it writes becomes its file when it returns. */
  protected abstract void run(String name, String[] words, Writer out, Context context) throws IOException, InterruptedException;

  /** A task that fails does not keep the others of this mapper from being done. */
  @Override
  public void run(Context context) throws IOException, InterruptedException {
    IOException failure = null;
    while (context.nextKeyValue()) {
      try {
        map(context.getCurrentKey(), context.getCurrentValue(), context);
      } catch (IOException error) {
        if (failure == null) failure = error;
        else failure.addSuppressed(error);
      }
    }
    if (failure != null) throw failure;
  }

  @Override
  protected void map(LongWritable at, Text line, Context context) throws IOException, InterruptedException {
    String[] words = line.toString().split(" ", -1);
    for (int word = 0; word < words.length; word++) words[word] = URLDecoder.decode(words[word], "UTF-8");
    // An earlier attempt may have done it.
    if (exists(words[0], context)) return;
    StringWriter out = new StringWriter();
    run(words[0], Arrays.copyOfRange(words, 1, words.length), out, context);
    publish(words[0], out.toString(), context);
  }

  protected static boolean exists(String name, TaskAttemptContext context) throws IOException {
    Configuration conf = context.getConfiguration();
    Path file = new Path(conf.get(PREFIX + "folder"), name);
    return file.getFileSystem(conf).exists(file);
  }

  /** Reads a list that the worker has put into the folder of the job. */
  public static String read(String name, TaskAttemptContext context) throws IOException {
    Configuration conf = context.getConfiguration();
    Path file = new Path(conf.get(PREFIX + "folder"), name);
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    IOUtils.copyBytes(file.getFileSystem(conf).open(file), text, 65536, true);
    return text.toString("UTF-8");
  }

  /** Leaves a file in the folder of the job, whole or not at all. A file of another attempt stays. */
  public static void publish(String name, String text, TaskAttemptContext context) throws IOException {
    Configuration conf = context.getConfiguration();
    Path folder = new Path(conf.get(PREFIX + "folder"));
    FileSystem files = folder.getFileSystem(conf);
    Path draft = new Path(folder, "." + context.getTaskAttemptID());
    // Never brings back the folder of a run that was closed meanwhile.
    try (Writer out = new OutputStreamWriter(
        files.createNonRecursive(draft, true, 65536, files.getDefaultReplication(folder), files.getDefaultBlockSize(folder), null),
        StandardCharsets.UTF_8)) {
      out.write(text);
    }
    Path done = new Path(folder, name);
    if (!files.rename(draft, done) && !files.exists(done)) throw new IOException("cannot write " + done);
  }

  /** A line is a task. A mapper takes some, on the host where the data of the first is; "-" where that is not known. */
  public static final class Lines extends NLineInputFormat {
    @Override
    public List<InputSplit> getSplits(JobContext job) throws IOException {
      String[] hosts = job.getConfiguration().getStrings(PREFIX + "hosts", new String[0]);
      int perMapper = getNumLinesPerSplit(job);
      List<InputSplit> placed = new ArrayList<>();
      for (InputSplit lines : super.getSplits(job)) {
        FileSplit split = (FileSplit) lines;
        int first = placed.size() * perMapper;
        String host = first < hosts.length ? hosts[first] : "-";
        String[] near = host.equals("-") ? new String[0] : new String[] {host};
        placed.add(new FileSplit(split.getPath(), split.getStart(), split.getLength(), near));
      }
      return placed;
    }
  }
}
