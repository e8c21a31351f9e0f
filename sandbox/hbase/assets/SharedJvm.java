import com.kenai.jffi.Function;
import com.kenai.jffi.HeapInvocationBuffer;
import com.kenai.jffi.Invoker;
import com.kenai.jffi.Library;
import com.kenai.jffi.Type;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.security.PrivilegedExceptionAction;
import java.util.Arrays;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import javax.management.MBeanServer;
import javax.management.MBeanServerBuilder;
import javax.management.MBeanServerDelegate;
import javax.management.ObjectName;
import org.apache.hadoop.hbase.util.KeyLocker;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * Lets many region servers of HBase 2 run in one JVM, and look as if each had its own.
 *
 * They share HBase's compiled code and the heap. Each has its own HDFS client, metrics, metrics page and classes of each
 * coprocessor, although HBase and Hadoop keep these in static fields. A thread belongs to the server that has started it.
 */
public final class SharedJvm {
  private static final InheritableThreadLocal<Server> CURRENT = new InheritableThreadLocal<>();
  private static final long PR_FUTEX_HASH = 78;
  private static final long PR_FUTEX_HASH_SET_SLOTS = 1;
  private static final long PR_FUTEX_HASH_GET_SLOTS = 2;
  private static final long FUTEX_SLOTS = 16_384;
  private static final Path AUTOGROUP = Paths.get("/proc/self/autogroup");
  private static final double SERVERS_PER_CPU_SHARE = 5;
  private static final double WEIGHT_PER_NICE_STEP = 1.25;

  /** Call it before anything asks for the JVM's MBeans. */
  static void install(long servers) throws Exception {
    if (System.getProperty("os.name").equals("Linux")) enlargeFutexHash();
    if (servers > SERVERS_PER_CPU_SHARE && Files.exists(AUTOGROUP)) raiseCpuShare(servers);
    System.setProperty("javax.management.builder.initial", MBeansOfEachServer.class.getName());
    Class<?> storage = Class.forName("org.apache.hadoop.hbase.CompatibilitySingletonFactory$SingletonStorage");
    Field factories = storage.getDeclaredField("instances");
    factories.setAccessible(true);
    factories.set(storage.getEnumConstants()[0], new MapOfEachServer());
    Class<?> coprocessors = Class.forName("org.apache.hadoop.hbase.util.CoprocessorClassLoader");
    setStaticFinal(coprocessors.getDeclaredField("classLoadersCache"), new MapOfEachServer());
    setStaticFinal(coprocessors.getDeclaredField("locker"), new LocksOfEachServer());
  }

  /**
   * Recent Linux kernels keep the waiting threads of a process in a hash table with 16 slots on two cores. With the thousands
   * of threads of this JVM, each wake-up would search a list of hundreds. An older kernel has no such table, and answers -1.
   */
  private static void enlargeFutexHash() {
    prctl(PR_FUTEX_HASH, PR_FUTEX_HASH_SET_SLOTS, FUTEX_SLOTS, 0, 0);
    System.out.println("SANDBOX futex slots: " + prctl(PR_FUTEX_HASH, PR_FUTEX_HASH_GET_SLOTS, 0, 0, 0));
  }

  /**
   * With autogroups, Linux gives each session an equal share of the processors, so these servers together would get as much as
   * one client. On busy cores their threads then need seconds to reach each safepoint, and all servers stall for minutes.
   */
  private static void raiseCpuShare(long servers) {
    long nice = -Math.round(Math.log(servers / SERVERS_PER_CPU_SHARE) / Math.log(WEIGHT_PER_NICE_STEP));
    try {
      Files.write(AUTOGROUP, Long.toString(nice).getBytes(StandardCharsets.US_ASCII));
      System.out.println("SANDBOX nice value of the session: " + nice);
    } catch (IOException refusal) {
      // It needs CAP_SYS_NICE. The servers also work without it, given enough cores.
      System.out.println("SANDBOX could not raise the CPU share of " + servers + " servers: " + refusal);
    }
  }

  /** JDK 17 has no stable API for native calls, so this uses the library in JRuby's jar. */
  private static int prctl(long... args) {
    Type[] types = new Type[args.length];
    Arrays.fill(types, Type.UINT64);
    Function prctl = new Function(Library.getDefault().getSymbolAddress("prctl"), Type.SINT, types);
    HeapInvocationBuffer buffer = new HeapInvocationBuffer(prctl);
    for (long arg : args) buffer.putLong(arg);
    return Invoker.getInstance().invokeInt(prctl, buffer);
  }

  /** All threads that `start` creates belong to a new server. */
  static Object startServer(PrivilegedExceptionAction<Object> start) throws Exception {
    CURRENT.set(new Server());
    ClassLoader metrics = new MetricsLoader();
    Thread.currentThread().setContextClassLoader(metrics);
    delayMetricsRestarts(metrics);
    omitJvmMetrics(metrics);
    // Hadoop keeps one client and one NameNode connection for each user object, even if their names are equal.
    return UserGroupInformation.createRemoteUser(UserGroupInformation.getLoginUser().getUserName()).doAs(start);
  }

  /**
   * A server restarts its metrics 5 s after it has closed a region. That is nothing for a host, but thirty servers that do so
   * together take most of two cores for as long as a table reopens. So each waits 30 to 90 s here.
   */
  private static void delayMetricsRestarts(ClassLoader metrics) throws Exception {
    ScheduledThreadPoolExecutor delaying = new ScheduledThreadPoolExecutor(1) {
      @Override public ScheduledFuture<?> schedule(Runnable restart, long delay, TimeUnit unit) {
        return super.schedule(restart, ThreadLocalRandom.current().nextInt(30, 90), TimeUnit.SECONDS);
      }
    };
    for (Field field : Class.forName("org.apache.hadoop.metrics2.impl.JmxCacheBuster", true, metrics).getDeclaredFields()) {
      if (!field.getName().equalsIgnoreCase("executor")) continue;
      setStaticFinal(field, Proxy.newProxyInstance(metrics, new Class<?>[] {field.getType()}, (proxy, method, args) -> delaying));
    }
  }

  /**
   * Each server would inspect the threads of all servers whenever it restarts its metrics, which takes over a second on a busy
   * machine. Hadoop does not register the JVM's metrics if it already has an instance of them, so it gets an empty one.
   */
  private static void omitJvmMetrics(ClassLoader metrics) throws Exception {
    Class<?> singleton = Class.forName("org.apache.hadoop.metrics2.source.JvmMetrics$Singleton", true, metrics);
    Field instance = singleton.getDeclaredField("impl");
    instance.setAccessible(true);
    instance.set(singleton.getEnumConstants()[0], getUnsafe().allocateInstance(instance.getType()));
  }

  private static void setStaticFinal(Field field, Object value) throws Exception {
    sun.misc.Unsafe unsafe = getUnsafe();
    unsafe.putObjectVolatile(unsafe.staticFieldBase(field), unsafe.staticFieldOffset(field), value);
  }

  private static sun.misc.Unsafe getUnsafe() throws Exception {
    Field instance = sun.misc.Unsafe.class.getDeclaredField("theUnsafe");
    instance.setAccessible(true);
    return (sun.misc.Unsafe) instance.get(null);
  }

  private static final class Server {
    final MBeanServer beans = new MBeanServerBuilder().newMBeanServer("DefaultDomain", null, new MBeanServerDelegate());
  }

  /** Overrides only the methods that HBase calls on its two maps. */
  private static final class MapOfEachServer extends ConcurrentHashMap<Object, Object> {
    private static Object toOwnKey(Object key) {
      return new java.util.AbstractMap.SimpleImmutableEntry<>(CURRENT.get(), key);
    }

    @Override public Object get(Object key) { return super.get(toOwnKey(key)); }
    @Override public Object put(Object key, Object value) { return super.put(toOwnKey(key), value); }
    @Override public Object putIfAbsent(Object key, Object value) { return super.putIfAbsent(toOwnKey(key), value); }
  }

  /** With one lock for a jar, the servers would load it one after another, and keep their regions closed meanwhile. */
  private static final class LocksOfEachServer extends KeyLocker<String> {
    @Override public ReentrantLock acquireLock(String jar) { return super.acquireLock(CURRENT.get() + " " + jar); }
  }

  /** Loads Hadoop's metrics system and HBase's sources of metrics again. HBase finds them through the thread's class loader. */
  private static final class MetricsLoader extends URLClassLoader {
    private static final ClassLoader SHARED = SharedJvm.class.getClassLoader();

    MetricsLoader() throws Exception {
      super(new URL[] {
        findJar("org.apache.hadoop.hbase.metrics.BaseSourceImpl"), findJar("org.apache.hadoop.metrics2.MetricsSystem"),
      }, SHARED);
    }

    private static URL findJar(String className) throws Exception {
      return Class.forName(className, false, SHARED).getProtectionDomain().getCodeSource().getLocation();
    }

    @Override protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) return loaded;
      return isOwn(name) ? findClass(name) : super.loadClass(name, resolve);
    }

    private boolean isOwn(String name) {
      // Their factory overrides a method that is private to the package, which no class of another loader can do.
      if (name.startsWith("org.apache.hadoop.hbase.ipc.")) return false;
      boolean isOfMetrics = name.startsWith("org.apache.hadoop.metrics2.") || name.startsWith("org.apache.hadoop.hbase.");
      return isOfMetrics && findResource(name.replace('.', '/') + ".class") != null;
    }
  }

  /** Sends each call about a bean of Hadoop's metrics to the beans of the calling thread's server. */
  public static final class MBeansOfEachServer extends MBeanServerBuilder {
    @Override public MBeanServer newMBeanServer(String domain, MBeanServer outer, MBeanServerDelegate delegate) {
      MBeanServer ofJvm = super.newMBeanServer(domain, outer, delegate);
      return (MBeanServer) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {MBeanServer.class}, (proxy, method, args) -> {
        try {
          return method.invoke(CURRENT.get() != null && namesHadoopBean(args) ? CURRENT.get().beans : ofJvm, args);
        } catch (InvocationTargetException failure) {
          throw failure.getCause();
        }
      });
    }

    private static boolean namesHadoopBean(Object[] args) {
      return args != null && Arrays.stream(args).anyMatch(arg -> arg instanceof ObjectName && ((ObjectName) arg).getDomain().equals("Hadoop"));
    }
  }
}
