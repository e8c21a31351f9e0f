package temporalhbase.hold;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.codec.KeyValueCodec;
import org.apache.hadoop.hbase.coprocessor.RegionCoprocessorEnvironment;
import org.apache.hadoop.hbase.ipc.RpcCall;
import org.apache.hadoop.hbase.ipc.RpcServer;
import org.apache.hadoop.hbase.regionserver.Region;
import org.apache.hadoop.hbase.regionserver.RegionScanner;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * All that the hold takes from HBase's private parts. It reads the fields ServerCall.connection, ServerRpcConnection.codec,
 * HRegion.conf and HRegion.writestate, and writes WriteState.readOnly. Each caller has a safe way to continue if that fails.
 */
final class Internals {
  private static final String ABORT = "hbase.coprocessor.abortonerror";

  private Internals() {}

  /**
   * Whether the caller is the worker, replication or the region itself. The user alone does not say so, since applications and
   * Thrift servers often run as HBase's user. But they use the default codec, and the worker and replication do not (HB176).
   */
  static boolean isOwnCall(String workerUser) throws IOException, IllegalAccessException {
    RpcCall call = RpcServer.getCurrentCall().orElse(null);
    if (call == null) return !isCallOfConnection();
    String user = call.getRequestUserName().orElse("");
    if (!user.equals(workerUser) && !user.equals(UserGroupInformation.getLoginUser().getShortUserName())) return false;
    Object codec = FieldUtils.readField(getConnectionOf(call), "codec", true);
    return codec != null && codec.getClass() != KeyValueCodec.class;
  }

  /**
   * False for what a region does by itself, such as a flush. When another table's observer uses a region on its own server, HBase
   * skips the network and hides the call (HB220). Only the stack shows then that it came through a connection.
   */
  static boolean isCallOfConnection() {
    if (RpcServer.isInRpcCallContext()) return true;
    return Arrays.stream(new Throwable().getStackTrace()).anyMatch(frame -> frame.getClassName().endsWith(".RSRpcServices"));
  }

  /** The server's end of the TCP connection that this call came by. */
  static Object getConnectionOf(RpcCall call) throws IllegalAccessException {
    return FieldUtils.readField(call, "connection", true);
  }

  /** HBase checks READONLY before it calls any hook (HB175). This switches that check in memory, for one open region. */
  static void setReadOnlyCheck(Region region, boolean isOn) throws IllegalAccessException {
    FieldUtils.writeField(FieldUtils.readField(region, "writestate", true), "readOnly", isOn, true);
  }

  /**
   * The descriptor tells HBase not to abort for a coprocessor (HB174). That is meant for ours, which has a configuration of its
   * own. It would also let a region continue without its AccessController, so the others get their old value back.
   */
  static void restoreAbortForOthers(RegionCoprocessorEnvironment environment) throws IllegalAccessException {
    Region region = environment.getRegion();
    String ofTable = region.getTableDescriptor().getValue("temporal-hbase.before." + ABORT);
    String ofServer = environment.getConnection().getConfiguration().get(ABORT, "true");
    ((Configuration) FieldUtils.readField(region, "conf", true)).set(ABORT, ofTable == null ? ofServer : ofTable);
  }

  /** The same scanner, except that `answer` replaces the named methods. A proxy fits the interface of each line of HBase. */
  static RegionScanner override(RegionScanner scanner, Function<Object[], Object> answer, String... methods) {
    List<String> replaced = Arrays.asList(methods);
    Class<?>[] types = {RegionScanner.class};
    return (RegionScanner) Proxy.newProxyInstance(types[0].getClassLoader(), types, (self, method, arguments) -> {
      try {
        return replaced.contains(method.getName()) ? answer.apply(arguments) : method.invoke(scanner, arguments);
      } catch (InvocationTargetException wrapped) {
        throw wrapped.getCause();
      }
    });
  }
}
