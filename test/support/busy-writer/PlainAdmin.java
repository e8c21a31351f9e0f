import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import org.apache.hadoop.hbase.Cell;
import org.apache.hadoop.hbase.HColumnDescriptor;
import org.apache.hadoop.hbase.HConstants;
import org.apache.hadoop.hbase.HTableDescriptor;
import org.apache.hadoop.hbase.NamespaceDescriptor;
import org.apache.hadoop.hbase.RegionLoad;
import org.apache.hadoop.hbase.ServerName;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Admin;
import org.apache.hadoop.hbase.client.BufferedMutator;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.Get;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.client.replication.ReplicationAdmin;
import org.apache.hadoop.hbase.replication.ReplicationPeerConfig;
import org.apache.hadoop.hbase.util.Bytes;

/** What an operator does and measures with HBase's own client, on the writer's table. The deprecated classes are those that 1.x has too. */
final class PlainAdmin {
  private static final int REGIONS = 16;

  private final Map<String, Connection> clusters;
  private final TableName table;

  PlainAdmin(Map<String, Connection> clusters, TableName table) {
    this.clusters = clusters;
    this.table = table;
  }

  Object obey(String[] words) throws Exception {
    String name = table.getQualifierAsString();
    try (Admin source = clusters.get("old").getAdmin(); Admin target = clusters.get("new").getAdmin()) {
      switch (words[0]) {
        case "scan": return timeScans();
        case "lag": return timeProbe();
        case "lose": lose(target); break;
        case "split": source.split(table, Bytes.toBytes(words[1])); break;
        case "copy": copy(); break;
        case "add-peer": case "enable-peer": case "remove-peer": changePeer(source, words); break;
        case "roll": for (ServerName server : source.getClusterStatus().getServers()) source.rollWALWriter(server); break;
        case "snapshot": source.snapshot(name, table); break;
        case "clone": ensureNamespace(target); target.cloneSnapshot(name, table); break;
        case "fence": source.modifyTable(table, new HTableDescriptor(source.getTableDescriptor(table)).setReadOnly(true)); break;
        default: throw new IllegalArgumentException(words[0]);
      }
      return "ok";
    }
  }

  void create(String cluster, int ttlSeconds) throws Exception {
    byte[][] splits = IntStream.range(1, REGIONS).mapToObj(at -> Bytes.toBytes(Integer.toHexString(at))).toArray(byte[][]::new);
    try (Admin admin = clusters.get(cluster).getAdmin()) {
      ensureNamespace(admin);
      var family = new HColumnDescriptor(Workload.FAMILY).setTimeToLive(ttlSeconds);
      admin.createTable(new HTableDescriptor(table).addFamily(family), splits);
    }
  }

  String flush() throws Exception {
    try (Admin admin = clusters.get("old").getAdmin()) {
      admin.flush(table);
    }
    return "ok";
  }

  private void ensureNamespace(Admin admin) throws Exception {
    String namespace = table.getNamespaceAsString();
    if (Arrays.stream(admin.listNamespaceDescriptors()).noneMatch(known -> known.getName().equals(namespace)))
      admin.createNamespace(NamespaceDescriptor.create(namespace).build());
  }

  /** It copies by a scan, since a client of 1.x cannot clone a snapshot on 2.x. */
  private void copy() throws Exception {
    create("new", HConstants.FOREVER);
    try (Table source = clusters.get("old").getTable(table);
        ResultScanner rows = source.getScanner(new Scan());
        BufferedMutator target = clusters.get("new").getBufferedMutator(table)) {
      for (Result row : rows) for (Cell cell : row.rawCells()) target.mutate(new Put(row.getRow()).add(cell));
    }
  }

  private void changePeer(Admin source, String[] words) throws Exception {
    String id = table.getQualifierAsString();
    try (ReplicationAdmin peers = new ReplicationAdmin(source.getConfiguration())) {
      if (words[0].equals("enable-peer")) peers.enablePeer(id);
      else if (words[0].equals("remove-peer")) peers.removePeer(id);
      else {
        peers.addPeer(id, toPeer(words));
        peers.disablePeer(id);
        var family = new HColumnDescriptor(source.getTableDescriptor(table).getFamily(Workload.FAMILY));
        source.modifyColumn(table, family.setScope(HConstants.REPLICATION_SCOPE_GLOBAL));
      }
    }
  }

  /** The words after the cluster key are settings of the peer, each a name and a value. */
  private static ReplicationPeerConfig toPeer(String[] words) {
    var peer = new ReplicationPeerConfig().setClusterKey(words[1]);
    for (int at = 2; at < words.length; at += 2) peer.getConfiguration().put(words[at], words[at + 1]);
    return peer;
  }

  /** Replication passes over a write that claims to come from its peer. Its column is not in the ledger. */
  private void lose(Admin target) throws Exception {
    try (Table open = clusters.get("old").getTable(table)) {
      Put lost = new Put(findFirstRow(open)).addColumn(Workload.FAMILY, Bytes.toBytes("lost"), new byte[1]);
      open.put(lost.setClusterIds(List.of(UUID.fromString(target.getClusterStatus().getClusterId()))));
    }
  }

  /** The time that a write to a column beside the ledger's takes to arrive. */
  private long timeProbe() throws Exception {
    long beganMs = System.currentTimeMillis();
    byte[] column = Bytes.toBytes("probe-" + beganMs);
    try (Table source = clusters.get("old").getTable(table); Table target = clusters.get("new").getTable(table)) {
      byte[] row = findFirstRow(source);
      source.put(new Put(row).addColumn(Workload.FAMILY, column, new byte[1]));
      while (!target.exists(new Get(row).addColumn(Workload.FAMILY, column))) Thread.sleep(100);
    }
    return System.currentTimeMillis() - beganMs;
  }

  private static byte[] findFirstRow(Table open) throws Exception {
    try (ResultScanner rows = open.getScanner(new Scan().setOneRowLimit())) {
      return rows.next().getRow();
    }
  }

  /** The rows that the servers of both clusters have read, as they reported to their master at most 3 s ago. */
  long countReads() throws Exception {
    long reads = 0;
    for (Connection cluster : clusters.values()) {
      try (Admin admin = cluster.getAdmin()) {
        var status = admin.getClusterStatus();
        for (ServerName server : status.getServers())
          for (RegionLoad region : status.getLoad(server).getRegionsLoad().values())
            if (region.getNameAsString().startsWith(table + ",")) reads += region.getReadRequestsCount();
      }
    }
    return reads;
  }

  /** Both tables at once, without the block cache. */
  private long timeScans() {
    long beganMs = System.currentTimeMillis();
    var scans = clusters.values().stream().map(cluster -> CompletableFuture.runAsync(() -> scan(cluster), work -> new Thread(work).start()));
    CompletableFuture.allOf(scans.toArray(CompletableFuture[]::new)).join();
    return System.currentTimeMillis() - beganMs;
  }

  private void scan(Connection cluster) {
    try (Table open = cluster.getTable(table); ResultScanner rows = open.getScanner(new Scan().setCacheBlocks(false))) {
      for (Result row : rows) row.rawCells();
    } catch (java.io.IOException error) {
      throw new java.io.UncheckedIOException(error);
    }
  }
}
