import java.io.FileNotFoundException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.util.VersionInfo;

/**
 * A DataNode of Hadoop 2 deletes a replica if a read begins just when its file is closed (HB132). A real cluster has two more
 * replicas. The sandbox has none, so its DataNode looks for the checksums again before it takes them for lost.
 */
final class OnlyReplica {
  private static final int LOOKS = 50;
  private static final long PAUSE_MS = 20;

  static DataNode protect(DataNode dataNode) throws Exception {
    if (!VersionInfo.getVersion().startsWith("2.")) return dataNode;
    Field field = DataNode.class.getDeclaredField("data");
    field.setAccessible(true);
    // The DataNode opens its storage only when the NameNode has answered.
    while (field.get(dataNode) == null) Thread.sleep(PAUSE_MS);
    Object dataset = field.get(dataNode);
    Class<?>[] types = {field.getType()};
    field.set(dataNode, Proxy.newProxyInstance(
        DataNode.class.getClassLoader(), types, (proxy, method, args) -> call(dataset, method, args)));
    return dataNode;
  }

  private static Object call(Object dataset, Method method, Object[] args) throws Throwable {
    for (int look = 1;; look++) {
      try {
        return method.invoke(dataset, args);
      } catch (InvocationTargetException thrown) {
        boolean mayHaveMoved =
            method.getName().equals("getMetaDataInputStream") && thrown.getCause() instanceof FileNotFoundException;
        if (!mayHaveMoved || look == LOOKS) throw thrown.getCause();
        Thread.sleep(PAUSE_MS);
      }
    }
  }
}
