import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.protocol.ExtendedBlock;
import org.apache.hadoop.hdfs.server.datanode.CachingStrategy;
import org.apache.hadoop.metrics2.lib.DefaultMetricsSystem;

/**
 * Closes files while the DataNode begins reads of them, as happens to a WAL at its roll, and prints whether one was lost. The
 * reads skip the network, since clients would need thousands of files to meet the moment.
 */
public class ReplicaRace {
  private static final AtomicReference<ExtendedBlock> OPEN = new AtomicReference<>();

  public static void main(String[] args) {
    try {
      System.out.println("RESULT " + race(Integer.parseInt(args[0])));
    } catch (Exception failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    // The threads of the daemons would keep the JVM alive.
    Runtime.getRuntime().halt(0);
  }

  private static String race(int count) throws Exception {
    DefaultMetricsSystem.setMiniClusterMode(true);
    start("namenode");
    Object dataNode = start("datanode");
    Configuration conf = new HdfsConfiguration();
    conf.setInt("dfs.client.max.block.acquire.failures", 0);
    DistributedFileSystem files = (DistributedFileSystem) FileSystem.newInstance(conf);
    while (files.getStatus().getCapacity() == 0) Thread.sleep(50);
    Constructor<?> read = Class.forName("org.apache.hadoop.hdfs.server.datanode.BlockSender").getDeclaredConstructors()[0];
    read.setAccessible(true);
    for (int i = 0; i < 2; i++) new Thread(() -> readForEver(read, dataNode)).start();

    for (int i = 0; i < count; i++) {
      Path path = new Path("/wal-" + i);
      try {
        try (FSDataOutputStream out = files.create(path)) {
          out.write(1);
          out.hflush();
          OPEN.set(files.getClient().getLocatedBlocks(path.toString(), 0).getLastLocatedBlock().getBlock());
        }
        OPEN.set(null);
        try (InputStream in = files.open(path)) {
          in.read();
        }
      } catch (IOException lost) {
        return path + " is lost: " + lost;
      }
    }
    return count + " files are readable";
  }

  private static Object start(String role) throws Exception {
    Method start = Class.forName("Daemons").getDeclaredMethod("start", String[].class);
    start.setAccessible(true);
    return start.invoke(null, (Object) new String[] {role});
  }

  private static void readForEver(Constructor<?> read, Object dataNode) {
    for (;;) {
      ExtendedBlock block = OPEN.get();
      if (block == null) {
        Thread.yield();
        continue;
      }
      try {
        CachingStrategy caching = CachingStrategy.newDefaultStrategy();
        ((Closeable) read.newInstance(new ExtendedBlock(block), 0L, -1L, true, false, true, dataNode, null, caching)).close();
      } catch (ReflectiveOperationException | IOException failedRead) {
        // A client tries such a read again. Only the loss of the file counts.
      }
    }
  }
}
