module TemporalHBase
  # The verbs' objects, wired; by the names of the verb table.
  def self.areas(cluster)
    files = Files.new(cluster)
    tables = Tables.new(cluster, files)
    work = TableWork.new(cluster, tables)
    tables.work = work
    peers = Peers.new(cluster)
    wals = Wals.new(cluster)
    queues = Queues.new(cluster, wals)
    servers = RegionServers.new(cluster, tables)
    limits = Limits.new(cluster)
    permissions = Permissions.new(cluster, limits)
    {
      :cluster => cluster, :files => files, :tables => tables, :work => work, :peers => peers, :wals => wals,
      :facts => Facts.new(cluster), :fences => Fences.new(cluster, tables),
      :snapshots => Snapshots.new(cluster), :snapshot_files => SnapshotFiles.new(cluster),
      :readings => SnapshotReadings.new(cluster, files), :queues => queues,
      :wal_archive => WalArchive.new(cluster, files, queues, wals), :rows => Rows.new(cluster, tables),
      :wal_rows => WalRows.new(cluster), :digests => Digests.new(cluster), :limits => limits,
      :permissions => permissions, :surroundings => Surroundings.new(cluster, limits, permissions),
      :hdfs => Hdfs.new(cluster), :phoenix => Phoenix.new(cluster), :applications => Applications.new(cluster),
      :snapshot_schemas => SnapshotSchemas.new(cluster), :region_folders => RegionFolders.new(cluster),
      :store_files => StoreFiles.new(cluster, tables, servers), :mob_files => MobFiles.new(cluster),
      :target_writes => TargetWrites.new(cluster, wals, files),
      :loaded_files => LoadedFiles.new(cluster, wals), :memstores => Memstores.new(cluster),
      :replayed_wals => ReplayedWals.new(cluster, wals), :storage_probes => StorageProbes.new(cluster),
      :file_groups => FileGroups.new(files), :snapshot_pages => SnapshotPages.new(cluster),
      :holds => Holds.new(cluster, tables, files), :cluster_ids => ClusterIds.new(cluster),
      :snapshot_stores => SnapshotStores.new(cluster, files), :sequence_ids => SequenceIds.new(cluster, tables, servers)
    }
  end

  # How a job tells what it does: at once, since no one flushes for one that is killed.
  module Detached
    private

    def now
      Time.now.utc.strftime('%Y-%m-%dT%H:%M:%SZ')
    end

    def say(text)
      $stdout.puts(text)
      $stdout.flush
    end
  end

  # What runs as a job on a gateway: script <settings file>. Its folder is that of the file, its exit code the job's.
  def self.run_detached(job, limits = {}, store_limits = Cluster::STORE_LIMITS)
    settings_file = java.io.File.new(ARGV[0]).getAbsoluteFile
    settings = Json.parse(File.read(settings_file.getPath))
    exit_code = job.new(areas(Cluster.new(limits, store_limits)), settings, settings_file.getParent).run
    $stdout.flush
    # Threads of HBase and ZooKeeper may hold the JVM (HB74).
    java.lang.Runtime.getRuntime.halt(exit_code)
  end
end
