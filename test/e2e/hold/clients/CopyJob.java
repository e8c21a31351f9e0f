import java.io.IOException;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.io.ImmutableBytesWritable;
import org.apache.hadoop.hbase.mapreduce.TableMapReduceUtil;
import org.apache.hadoop.hbase.mapreduce.TableMapper;
import org.apache.hadoop.hbase.mapreduce.TableOutputFormat;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.mapreduce.Job;
import org.apache.hadoop.mapreduce.TaskCounter;

/**
 * Copies the column d:q of a table to job:q, through TableInputFormat and TableOutputFormat. It is slow until a line of input
 * arrives, which it answers as plain-client.rb does, with the number of rows read. Its tasks must run in this JVM.
 */
public final class CopyJob {
  private static final long PACE_MS = 200;
  private static final CountDownLatch HURRY = new CountDownLatch(1);

  public static final class Copy extends TableMapper<ImmutableBytesWritable, Put> {
    @Override
    protected void map(ImmutableBytesWritable key, Result row, Context context) throws IOException, InterruptedException {
      context.write(key, new Put(row.getRow()).addColumn(Bytes.toBytes("job"), Bytes.toBytes("q"), row.value()));
      HURRY.await(PACE_MS, TimeUnit.MILLISECONDS);
    }
  }

  public static void main(String[] args) throws Exception {
    Configuration conf = HBaseConfiguration.create();
    // With these the slow tasks read and write every few rows.
    conf.setInt("hbase.client.write.buffer", 2_000);
    Scan scan = new Scan().addColumn(Bytes.toBytes("d"), Bytes.toBytes("q")).setCaching(10);
    conf.set(TableOutputFormat.OUTPUT_TABLE, args[0]);
    Job job = Job.getInstance(conf);
    TableMapReduceUtil.initTableMapperJob(args[0], scan, Copy.class, null, null, job, false);
    job.setOutputFormatClass(TableOutputFormat.class);
    job.setNumReduceTasks(0);
    job.submit();

    String number = new Scanner(System.in).next();
    HURRY.countDown();
    if (!job.waitForCompletion(false)) throw new IOException("The job has failed.");
    System.out.println("ANSWER " + number + " " + job.getCounters().findCounter(TaskCounter.MAP_INPUT_RECORDS).getValue());
  }
}
