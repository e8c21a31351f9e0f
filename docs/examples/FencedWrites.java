import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Table;

/** The writes of an application. While their cluster is fenced they wait in a queue, in their order. */
public final class FencedWrites {
  private static final Pattern TARGET = Pattern.compile("\"to\":\"([^\"]+)\"");

  private final Map<String, Connection> clusters;
  private final ExecutorService queue = Executors.newSingleThreadExecutor();
  // Each cluster has its own fence. A rollback lifts the fence of the old cluster while the new one is still fenced.
  private final Set<String> fenced = ConcurrentHashMap.newKeySet();
  private String current;

  /** The keys of `clusters` are the names of the clusters file. */
  public FencedWrites(Map<String, Connection> clusters, String first) {
    this.clusters = clusters;
    this.current = first;
  }

  /** Answers the cluster that has stored the put. Acknowledge it to your own client only then: the queue is in memory. */
  public Future<String> put(TableName name, Put put) {
    return queue.submit(() -> write(name, put));
  }

  private synchronized String write(TableName name, Put put) throws IOException, InterruptedException {
    while (fenced.contains(current)) wait();
    try (Table table = clusters.get(current).getTable(name)) {
      table.put(put);
    }
    return current;
  }

  /** Takes POST /CLUSTER/fence, /CLUSTER/unfence and /switch, and answers the port. Each request may come twice. */
  public int listen(InetSocketAddress address) throws IOException {
    HttpServer server = HttpServer.create(address, 0);
    for (String cluster : clusters.keySet()) {
      server.createContext("/" + cluster + "/fence", request -> answer(request, () -> fence(cluster)));
      server.createContext("/" + cluster + "/unfence", request -> answer(request, () -> unfence(cluster)));
    }
    server.createContext("/switch", request -> answer(request, () -> switchTo(readTarget(request))));
    server.start();
    return server.getAddress().getPort();
  }

  private void fence(String cluster) {
    fenced.add(cluster);
    synchronized (this) {
      // A write holds this lock until HBase has answered it, so none is in flight any more.
    }
  }

  private synchronized void unfence(String cluster) {
    fenced.remove(cluster);
    notifyAll();
  }

  private synchronized void switchTo(String cluster) {
    current = cluster;
    notifyAll();
  }

  private String readTarget(HttpExchange request) {
    Matcher target = TARGET.matcher(new Scanner(request.getRequestBody(), "UTF-8").nextLine());
    if (target.find() && clusters.containsKey(target.group(1))) return target.group(1);
    throw new IllegalArgumentException("the request names no known cluster");
  }

  // An exception closes the connection without an answer, which curl reports as a failure.
  private static void answer(HttpExchange request, Runnable work) throws IOException {
    work.run();
    request.sendResponseHeaders(204, -1);
    request.close();
  }
}
