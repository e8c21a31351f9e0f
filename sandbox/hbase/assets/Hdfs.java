import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.security.PrivilegedExceptionAction;
import org.apache.commons.io.FileUtils;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.ha.HAServiceProtocol.RequestSource;
import org.apache.hadoop.ha.HAServiceProtocol.StateChangeRequestInfo;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.hdfs.server.datanode.fsdataset.FsDatasetSpi;
import org.apache.hadoop.hdfs.server.datanode.fsdataset.FsVolumeSpi;
import org.apache.hadoop.hdfs.server.datanode.fsdataset.impl.FsVolumeImpl;
import org.apache.hadoop.hdfs.server.namenode.NameNode;
import org.apache.hadoop.security.UserGroupInformation;

/** Starts the NameNodes and the DataNode of a sandbox cluster. */
public class Hdfs {
  private static final String NAME_DIR = "dfs.namenode.name.dir";
  private static final String ACTIVE_FILE = "sandbox.namenode.active.file";
  private static final long POLL_MS = 50;

  /**
   * As on real clusters, HDFS belongs to a user of its own, and HBase's is one of many. With Kerberos the keytab decides.
   *
   * @param id nn1 or nn2 where there are two NameNodes, otherwise null.
   */
  static Object startNameNode(final Configuration conf, final String id) throws Exception {
    useHdfs(conf);
    UserGroupInformation.setConfiguration(conf);
    PrivilegedExceptionAction<Object> start = () -> id == null ? startOnly(conf) : startOneOfTwo(conf, id);
    if (UserGroupInformation.isSecurityEnabled()) return start.run();
    return UserGroupInformation.createRemoteUser("hdfs").doAs(start);
  }

  static Object startDataNode(Configuration conf) throws Exception {
    useHdfs(conf);
    DataNode dataNode = DataNode.createDataNode(new String[] {}, conf);
    Object protectedNode = OnlyReplica.protect(dataNode);
    long bytes = conf.getLong("sandbox.hdfs.bytes", 0);
    if (bytes > 0) limit(dataNode, bytes);
    return protectedNode;
  }

  /** The default file system of everyone else may be a bucket. */
  private static void useHdfs(Configuration conf) {
    conf.set("fs.defaultFS", conf.get("sandbox.hdfs.uri", conf.get("fs.defaultFS")));
  }

  private static void limit(DataNode dataNode, long bytes) throws Exception {
    while (!dataNode.isDatanodeFullyStarted()) Thread.sleep(POLL_MS);
    try (FsDatasetSpi.FsVolumeReferences volumes = dataNode.getFSDataset().getFsVolumeReferences()) {
      for (FsVolumeSpi volume : volumes) ((FsVolumeImpl) volume).setCapacityForTesting(bytes);
    }
  }

  private static NameNode startOnly(Configuration conf) throws Exception {
    boolean isNew = !new File(toFolder(conf, NAME_DIR), "current").exists();
    if (isNew) NameNode.format(conf);
    NameNode nameNode = NameNode.createNameNode(new String[] {}, conf);
    if (isNew) {
      // Everyone may have a folder there, and no one removes that of another.
      FileSystem.get(conf).setPermission(new Path("/"), new FsPermission((short) 01777));
      FileSystem.get(conf).mkdirs(new Path("/user"));
      FileSystem.get(conf).setPermission(new Path("/user"), new FsPermission((short) 01777));
    }
    return nameNode;
  }

  /** The first one formats for both. Each starts as standby, and becomes active when a file names it. */
  private static NameNode startOneOfTwo(Configuration conf, String id) throws Exception {
    conf.set("dfs.ha.namenode.id", id);
    File activeFile = new File(conf.get(ACTIVE_FILE));
    if (id.equals("nn1") && !activeFile.exists()) {
      NameNode.format(new Configuration(conf));
      FileUtils.copyDirectory(toFolder(conf, NAME_DIR), toFolder(conf, NAME_DIR + "." + conf.get("dfs.nameservices") + ".nn2"));
      Files.write(activeFile.toPath(), id.getBytes());
    }
    while (!activeFile.exists()) Thread.sleep(POLL_MS);
    NameNode nameNode = NameNode.createNameNode(new String[] {}, conf);
    new Thread(() -> becomeActive(nameNode, id, activeFile), "failover").start();
    return nameNode;
  }

  private static void becomeActive(NameNode nameNode, String id, File activeFile) {
    try {
      while (!new String(Files.readAllBytes(activeFile.toPath())).equals(id)) Thread.sleep(POLL_MS);
      nameNode.getRpcServer().transitionToActive(new StateChangeRequestInfo(RequestSource.REQUEST_BY_USER));
    } catch (Exception failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(3);
    }
  }

  private static File toFolder(Configuration conf, String key) throws Exception {
    return new File(new URI(conf.get(key)).getPath());
  }
}
