import java.io.BufferedReader;
import java.io.Closeable;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.util.*;
import java.util.stream.Collectors;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Makes each call twice: through a connection that knows only the source, and through one to the target. It shares no code with
 * the product. Arguments: the cluster keys of source and target, and a table with rows from r000 to r999 and the endpoint CountRows.
 * It answers numbered commands as plain-client.rb does.
 */
public final class Differential {
  private static final List<Class<?>> INTERFACES =
      List.of(Table.class, AsyncTable.class, RegionLocator.class, AsyncTableRegionLocator.class, BufferedMutator.class);
  /** The first is the client's own setting. The others ask the master, so they describe the source's copy, as the guide says. */
  private static final Set<String> EXCUSED = Set.of("getConfiguration", "getDescriptor", "getTableDescriptor");
  private static final int MAX_DIFFERENCES = 2;

  private static final Map<String, Application> applications = new HashMap<>();
  private static TableName table;
  private static String sourceKey;
  private static Application direct;
  private static int calls;
  private static int refusedEndpoints;

  /** Everything in it shares one connection of each kind, and so one cache of regions. */
  private static final class Application {
    final Connection blocking;
    final AsyncConnection async;

    Application(String clusterKey) throws Exception {
      blocking = ConnectionFactory.createConnection(configure(clusterKey));
      async = ConnectionFactory.createAsyncConnection(configure(clusterKey)).get();
    }

    Object open(Class<?> type) throws Exception {
      if (type == Table.class) return blocking.getTable(table);
      if (type == RegionLocator.class) return blocking.getRegionLocator(table);
      if (type == BufferedMutator.class) return blocking.getBufferedMutator(table);
      return type == AsyncTable.class ? async.getTable(table) : async.getRegionLocator(table);
    }

    void listRegions() throws Exception {
      blocking.getRegionLocator(table).getAllRegionLocations();
      async.getRegionLocator(table).getAllRegionLocations().get();
    }

    void read(byte[] row) throws Exception {
      blocking.getTable(table).get(new Get(row));
      async.getTable(table).get(new Get(row)).get();
    }
  }

  public static void main(String[] args) throws Exception {
    sourceKey = args[0];
    table = TableName.valueOf(args[2]);
    direct = new Application(args[1]);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null;) {
      String[] words = line.split(" ");
      try {
        System.out.println("ANSWER " + words[0] + " " + run(words[1], Arrays.copyOfRange(words, 2, words.length)));
      } catch (Throwable error) {
        System.out.println("ERROR " + words[0] + " " + describeError(error));
      }
    }
    Runtime.getRuntime().halt(0);
  }

  /** A call gives up after about eight seconds. */
  private static Configuration configure(String clusterKey) throws Exception {
    Configuration conf = HBaseConfiguration.createClusterConf(HBaseConfiguration.create(), clusterKey);
    conf.setInt("hbase.client.retries.number", 7);
    conf.setInt("hbase.client.pause", 100);
    return conf;
  }

  /** The first word names an application, which connects when it is first named. */
  private static Object run(String command, String[] words) throws Throwable {
    if (command.equals("totals")) return listMethods(".*").size() + " methods, " + calls + " calls, " + refusedEndpoints + " refused";
    if (!applications.containsKey(words[0])) applications.put(words[0], new Application(sourceKey));
    Application application = applications.get(words[0]);
    switch (command) {
      case "list":
        application.listRegions();
        direct.listRegions();
        return "";
      case "compare":
        return compareAll(application, words[1], new Random(Long.parseLong(words[2])));
      case "compareWhileListing":
        Timer lister = new Timer(true);
        lister.schedule(toTask(application), 0, 20);
        try {
          return compareAll(application, words[1], new Random(Long.parseLong(words[2])));
        } finally {
          lister.cancel();
        }
      case "isCached":
        application.read(Bytes.toBytes(words[1]));
        RegionLocator locator = application.blocking.getRegionLocator(table);
        // Each look-up makes a new object.
        return locator.getRegionLocation(Bytes.toBytes(words[1])) == locator.getRegionLocation(Bytes.toBytes(words[1]));
      default:
        throw new IllegalArgumentException(command);
    }
  }

  private static TimerTask toTask(Application application) {
    return new TimerTask() {
      @Override
      public void run() {
        try {
          application.listRegions();
        } catch (Exception error) {
          error.printStackTrace();
          Runtime.getRuntime().halt(1);
        }
      }
    };
  }

  private static List<Map.Entry<Class<?>, Method>> listMethods(String pattern) {
    List<Map.Entry<Class<?>, Method>> methods = new ArrayList<>();
    for (Class<?> type : INTERFACES)
      for (Method method : type.getMethods())
        if (!EXCUSED.contains(method.getName()) && (type.getSimpleName() + "." + method.getName()).matches(pattern))
          methods.add(Map.entry(type, method));
    methods.sort(Comparator.comparing(Object::toString));
    return methods;
  }

  /** Calls each method whose name matches once, in random order, and returns the first differences. */
  private static String compareAll(Application application, String pattern, Random random) throws Throwable {
    List<Map.Entry<Class<?>, Method>> methods = listMethods(pattern);
    if (methods.isEmpty()) throw new IllegalArgumentException("no method matches " + pattern);
    Collections.shuffle(methods, random);
    List<String> differences = new ArrayList<>();
    for (Map.Entry<Class<?>, Method> one : methods)
      if (differences.size() < MAX_DIFFERENCES) compare(application, one.getKey(), one.getValue(), random).ifPresent(differences::add);
    return String.join(" ||| ", differences);
  }

  /** Each side gets rows of its own with equal cells. Only the target has them, so an answer of the source differs. */
  private static Optional<String> compare(Application application, Class<?> type, Method method, Random random) throws Throwable {
    int number = ++calls;
    List<String> keys = random.ints(0, 1_000).distinct().limit(3).mapToObj(key -> String.format("r%03d-%d", key, number))
        .collect(Collectors.toList());
    long seed = random.nextLong();
    List<byte[]> all = new ArrayList<>(toRows(keys, "@a"));
    all.addAll(toRows(keys, "@b"));
    try (Table judge = direct.blocking.getTable(table)) {
      // An old timestamp, since a delete in the same millisecond would hide a later put.
      judge.put(all.stream().map(row -> new Put(row).addColumn(Call.FAMILY, Call.COLUMN, 1L, Call.VALUE)).collect(Collectors.toList()));
      String expected = answer(direct, type, method, toRows(keys, "@b"), seed);
      String actual = answerOrError(application, type, method, toRows(keys, "@a"), seed);
      judge.delete(all.stream().map(Delete::new).collect(Collectors.toList()));
      return actual.equals(expected) ? Optional.empty() : Optional.of(type.getSimpleName() + "." + method.getName() + ": " + contrast(actual, expected));
    }
  }

  private static String answerOrError(Application application, Class<?> type, Method method, List<byte[]> rows, long seed) {
    try {
      try {
        return answer(application, type, method, rows, seed);
      } catch (Throwable error) {
        // These are the two errors that the guide announces for an endpoint. The second is the asynchronous client's own.
        if (!describeError(error).matches(".*(its regions have other borders|Region name is changed).*")) throw error;
        refusedEndpoints++;
        application.blocking.getRegionLocator(table).clearRegionLocationCache();
        application.async.getRegionLocator(table).clearRegionLocationCache();
        return answer(application, type, method, rows, seed);
      }
    } catch (Throwable error) {
      return "failed with " + describeError(error);
    }
  }

  /** What the call returns, and what the target then has in its rows. */
  private static String answer(Application application, Class<?> type, Method method, List<byte[]> rows, long seed) throws Throwable {
    // These methods answer from the cache without asking anyone. As after any move of a region, only a call corrects it.
    if (method.getName().startsWith("getRegionLocation")) application.read(rows.get(0));
    Object client = application.open(type);
    String answer = new Call(method, rows, seed).run(client);
    if (client instanceof Closeable) ((Closeable) client).close();
    Result[] after = direct.blocking.getTable(table).get(rows.stream().map(Get::new).collect(Collectors.toList()));
    return (answer + " leaves " + Arrays.stream(after).map(Call::describeValue).collect(Collectors.toList())).replaceAll("@[ab]", "");
  }

  private static List<byte[]> toRows(List<String> keys, String side) {
    return keys.stream().map(key -> Bytes.toBytes(key + side)).collect(Collectors.toList());
  }

  private static String contrast(String actual, String expected) {
    int from = Math.max(0, Arrays.mismatch(actual.toCharArray(), expected.toCharArray()) - 60);
    return actual.substring(from, Math.min(actual.length(), from + 600)) + " INSTEAD OF "
        + expected.substring(from, Math.min(expected.length(), from + 200));
  }

  private static String describeError(Throwable error) {
    String cause = error.getCause() == null ? "" : " <- " + describeError(error.getCause());
    return error.toString().replace('\n', ' ') + cause;
  }
}
