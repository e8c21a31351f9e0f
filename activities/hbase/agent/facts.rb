module TemporalHBase
  class Facts
    SETTINGS = %w[
      hbase.reopen.table.regions.progressive.batch.backoff.ms hbase.reopen.table.regions.progressive.batch.size.max
      hbase.regionserver.executor.closeregion.threads hbase.regionserver.executor.openregion.threads
      hbase.procedure.remote.dispatcher.delay.msec hbase.assignment.dispatch.wait.msec
      hbase.replication hbase.replication.bulkload.enabled hbase.replication.cluster.id hbase.replication.rpc.codec
      hbase.replication.source.custom.walentryfilters hbase.replication.peer.storage.impl
      hbase.regionserver.wal.enablecompression hbase.regionserver.wal.codec hbase.wal.provider hbase.wal.dir
      hbase.wal.regiongrouping.numgroups hbase.regionserver.hlog.blocksize hbase.separate.oldlogdir.by.regionserver
      hbase.master.snapshot.ttl hbase.snapshot.enabled hbase.snapshot.master.timeout.millis
      hbase.snapshot.restore.take.failsafe.snapshot hbase.master.logcleaner.ttl hbase.master.hfilecleaner.ttl
      hbase.superuser hbase.backup.enable hbase.security.authentication hbase.security.authorization
      hbase.coprocessor.master.classes hbase.coprocessor.region.classes hbase.coprocessor.regionserver.classes
      hbase.coprocessor.user.region.classes hbase.coprocessor.wal.classes
      hbase.coprocessor.abortonerror hbase.table.sanity.checks hbase.crypto.keyprovider hfile.format.version
      hbase.master.maxclockskew hbase.hregion.max.filesize hbase.hregion.majorcompaction
      hbase.hregion.memstore.flush.size hbase.hstore.blockingStoreFiles hbase.hstore.compaction.max
      hbase.hstore.time.to.purge.deletes hbase.ipc.max.request.size hbase.online.schema.update.enable
      hbase.client.sync.wait.timeout.msec hbase.store.file-tracker.impl phoenix.schema.isNamespaceMappingEnabled
      replication.sleep.before.failover replication.source.ratio replication.source.size.capacity
      replication.source.nb.capacity replication.total.buffer.quota replication.source.sleepforretries
      replication.source.maxretriesmultiplier zookeeper.znode.parent zookeeper.znode.replication
      zookeeper.session.timeout dfs.replication dfs.checksum.combine.mode dfs.blocksize
      hbase.client.keyvalue.maxsize hbase.server.keyvalue.maxsize dfs.namenode.fs-limits.max-component-length mapreduce.framework.name
      fs.defaultFS hadoop.security.authentication hbase.master.kerberos.principal
      dfs.data.transfer.protection hbase.coprocessor.enabled hbase.coprocessor.user.enabled temporal-hbase.site.codec
      hbase.meta.replica.count hbase.dynamic.jars.dir
    ]

    # ability => [class, method]
    ABILITIES = {
      'peer-born-disabled' => ['org.apache.hadoop.hbase.client.Admin', :addReplicationPeer],
      'cluster-metrics' => ['org.apache.hadoop.hbase.client.Admin', :getClusterMetrics],
      'table-descriptor-builder' => ['org.apache.hadoop.hbase.client.Admin', :getDescriptor],
      'procedures' => ['org.apache.hadoop.hbase.client.Admin', :getProcedures],
      'compaction-switch' => ['org.apache.hadoop.hbase.client.Admin', :compactionSwitch],
      'snapshot-cleanup-switch' => ['org.apache.hadoop.hbase.client.Admin', :snapshotCleanupSwitch],
      'roll-all-wals' => ['org.apache.hadoop.hbase.client.Admin', :rollAllWALWriters],
      'peer-table-map' => ['org.apache.hadoop.hbase.replication.ReplicationPeerConfig', :getTableCFsMap],
      'peer-bandwidth' => ['org.apache.hadoop.hbase.replication.ReplicationPeerConfig', :getBandwidth],
      'peer-namespaces' => ['org.apache.hadoop.hbase.replication.ReplicationPeerConfig', :getNamespaces],
      'peer-serial' => ['org.apache.hadoop.hbase.replication.ReplicationPeerConfig', :isSerial],
      'snapshot-ttl' => ['org.apache.hadoop.hbase.client.SnapshotDescription', :getTtl]
    }

    RENEWER = 'yarn.resourcemanager.principal'
    MANAGERS = 'yarn.resourcemanager.address'
    QUEUE_TABLE = 'org.apache.hadoop.hbase.replication.TableReplicationQueueStorage'
    FILE_TRACKER = 'hbase.store.file-tracker.impl'.freeze
    FILE_TRACKER_PROPERTY = %r{<name>#{Regexp.escape(FILE_TRACKER)}</name>\s*<value>([^<]*)<}
    METRICS_CONNECT_MS = 2000
    # The port of a server that has taken the connection is open. Its answer may wait for a garbage collection.
    METRICS_READ_MS = 10_000
    METRICS_TRIES = 30
    METRICS_PAUSE_SECONDS = 0.5

    def initialize(cluster)
      @cluster = cluster
      @info_ports = {}
      @master_trackers = {}
    end

    def hello
      { 'protocol' => 1, 'hbaseVersion' => HBUtil::VersionInfo.getVersion,
        'hadoopVersion' => Java::OrgApacheHadoopUtil::VersionInfo.getVersion,
        'javaVersion' => JavaSystem.getProperty('java.version'), 'jrubyVersion' => JRUBY_VERSION,
        'heapBytes' => java.lang.Runtime.getRuntime.maxMemory }
    end

    def ping(_request)
      { 'clockMs' => JavaSystem.currentTimeMillis }
    end

    def read_facts(_request)
      status = Status.read(@cluster)
      identity(status).merge(servers(status)).merge(storage).merge('settings' => with_master_tracker(settings, status), 'abilities' => abilities)
    end

    # The master is asked only by a gateway that cannot read the root directory.
    def read_identity(_request)
      { 'clusterId' => stored_id || Status.read(@cluster).cluster_id, 'homeDir' => @cluster.files.getHomeDirectory.to_s,
        'settings' => settings, 'hadoopVersion' => hello['hadoopVersion'], 'shellVersion' => hello['hbaseVersion'] }
    end

    # The disk that held WALs fill. For those who look again and again: nothing of the servers, and no count of files.
    def read_space(_request)
      space(@cluster.wal_root)
    end

    def list_transitions(_request)
      @cluster.admin { |admin| Status.read_transitions(admin) }.map { |transition| transition['region'] }
    end

    # A server's clock at its last report, so its clock now is at or past this; at most `hbase.regionserver.msginterval`
    # (3 s) behind.
    def read_reported_clocks(_request)
      status = Status.read_loads(@cluster)
      every = @cluster.conf.getInt('hbase.regionserver.msginterval', 3000)
      status.servers.map do |s|
        { 'server' => s.to_s, 'clockMs' => status.reported_at_ms(s), 'exact' => false, 'reportEveryMs' => every }
      end
    end

    # Of every live server, by its metrics page, since no call of HBase tells.
    def read_unlogged_mutations(_request)
      @cluster.fan_out.map(info_ports) do |server, port|
        { 'server' => server.to_s }.merge(unlogged(server.getHostname, port))
      end
    end

    def count_refused_batches(_request)
      counts = @cluster.fan_out.map(info_ports.select { |_, port| port > 0 }) do |server, port|
        query = "#{info_scheme}://#{server.getHostname}:#{port}/jmx?qry=Hadoop:service=HBase,name=RegionServer,sub=Replication"
        beans = read_json(query)['beans']
        # A sum without this server would look like a rise at the next reading.
        raise Refusal.new('failed', "#{server} has no metrics at the moment") if beans.empty?
        beans.first['sink.failedBatches'].to_i
      end
      counts.inject(0) { |sum, count| sum + count }
    end

    private

    # [[server, port], ...] of all live servers. A port comes only with the load of every region, so it is asked once for
    # each server: one that starts again has a new name. It is 0 until the server's first report.
    def info_ports
      known = @info_ports
      live = Status.read_servers(@cluster).map { |server| [server, known.fetch(server.to_s, 0)] }
      return live if live.all? { |_, port| port != 0 }
      status = Status.read_loads(@cluster)
      live = status.servers.map { |server| [server, status.load(server).getInfoServerPort] }
      @info_ports = Hash[live.map { |server, port| [server.to_s, port] }]
      live
    end

    def stored_id
      return nil unless HBUtil::FSUtils.respond_to?(:getClusterId)
      root = @cluster.root_dir
      id = HBUtil::FSUtils.getClusterId(root.getFileSystem(@cluster.conf), root)
      id && id.toString
    rescue Java::OrgApacheHadoopSecurity::AccessControlException
      nil
    end

    def identity(status)
      hello.merge(
        'clusterId' => status.cluster_id, 'version' => status.version,
        'clusterKey' => cluster_key,
        'activeMaster' => status.master.to_s, 'backupMasters' => status.backup_masters
      )
    end

    # HBase leaves the blanks of "zk1, zk2" in.
    def cluster_key
      Java::OrgApacheHadoopHbaseZookeeper::ZKConfig.getZooKeeperClusterKey(@cluster.conf).gsub(/\s/, '')
    end

    def servers(status)
      { 'liveServers' => status.server_names, 'deadServers' => status.dead_servers, 'regions' => status.regions,
        'regionsInTransition' => status.transitions.size }
    end

    def storage
      root = @cluster.root_dir
      wals = @cluster.wal_root
      is_apart = [root, wals].map { |path| path.getFileSystem(@cluster.conf).getUri.to_s }.uniq.size > 1
      { 'rootDir' => root.to_s, 'defaultFs' => @cluster.files.getUri.to_s,
        'homeDir' => @cluster.files.getHomeDirectory.to_s, 'walBytes' => wal_bytes,
        'walDisk' => is_apart ? space(wals).merge('uri' => wals.to_s) : nil }.merge(space(root))
    end

    def space(folder)
      status = folder.getFileSystem(@cluster.conf).getStatus(folder)
      { 'capacityBytes' => Files.space(status.getCapacity), 'freeBytes' => Files.space(status.getRemaining) }
    end

    def wal_bytes
      root = @cluster.wal_root
      files = root.getFileSystem(@cluster.conf)
      %w[WALs oldWALs].inject(0) do |sum, name|
        path = HadoopFs::Path.new(root, name)
        files.exists(path) ? sum + files.getContentSummary(path).getLength : sum
      end
    end

    def settings
      SETTINGS.inject(@cluster.nameservices.settings) do |found, key|
        value = @cluster.conf.get(key)
        value.nil? ? found : found.merge(key => value)
      end.merge(renewer).merge(resource_managers)
    end

    # The master gives new tables their file tracker, whatever the gateway's files say. One that starts again has a new name.
    def with_master_tracker(found, status)
      return found if status.version =~ Status::BEFORE_2_5
      name = status.master.to_s
      @master_trackers = { name => read_master_tracker(status) } unless @master_trackers.key?(name)
      tracker = @master_trackers[name]
      return found if tracker.nil?
      tracker.empty? ? found.reject { |key, _| key == FILE_TRACKER } : found.merge(FILE_TRACKER => tracker)
    end

    # Empty if the master has no such setting. nil if it does not show its settings: a run then learns it from HBase (HB201).
    def read_master_tracker(status)
      port = status.master_info_port
      return nil if status.master.nil? || port <= 0
      page = read_text("#{info_scheme}://#{status.master.getHostname}:#{port}/conf")
      page.include?('<configuration') ? page[FILE_TRACKER_PROPERTY, 1].to_s.strip : nil
    rescue Java::JavaIo::IOException
      nil
    end

    # Where jobs are sent to. Of several, only the active one listens.
    def resource_managers
      conf = @cluster.conf
      return {} unless conf.get('mapreduce.framework.name') == 'yarn'
      return { MANAGERS => conf.get(MANAGERS, '') } unless conf.getBoolean('yarn.resourcemanager.ha.enabled', false)
      addresses = conf.getTrimmedStrings('yarn.resourcemanager.ha.rm-ids').map do |id|
        conf.get("#{MANAGERS}.#{id}") || "#{conf.get("yarn.resourcemanager.hostname.#{id}")}:8032"
      end
      { MANAGERS => addresses.join(',') }
    end

    # In files that only MapReduce reads. A JobConf would give them to every configuration of this JVM.
    def renewer
      return {} if Login.current.nil?
      conf = Java::OrgApacheHadoopConf::Configuration.new(false)
      %w[mapred-site.xml yarn-site.xml].each { |name| conf.addResource(name) }
      value = conf.get(RENEWER)
      # How a ResourceManager can renew the token of another nameservice depends on the version (HB145).
      value.nil? ? {} : { RENEWER => value, 'hadoop.version' => hello['hadoopVersion'] }
    end

    def abilities
      found = ABILITIES.keys.select { |name| offers?(*ABILITIES[name]) }
      TemporalHBase.java_class?(QUEUE_TABLE) ? found << 'queue-table' : found
    end

    def offers?(class_name, method)
      loader = java.lang.Thread.currentThread.getContextClassLoader
      java.lang.Class.forName(class_name, false, loader).getMethods.any? { |m| m.getName == method.to_s }
    rescue Java::JavaLang::ClassNotFoundException
      false
    end

    def unlogged(host, port)
      return { 'why' => 'its info server is off' } if port <= 0
      address = "#{info_scheme}://#{host}:#{port}/jmx"
      bean = find_unlogged("#{address}?qry=Hadoop:service=HBase,name=RegionServer,sub=Server")
      # 1.4 writes numbers as text.
      bean ? { 'mutations' => bean['mutationsWithoutWALCount'].to_i } : { 'why' => "#{address} has no mutationsWithoutWALCount" }
    rescue Java::JavaIo::IOException, ArgumentError => e
      { 'why' => "#{address}: #{ErrorReport.clip(e.message)}" }
    end

    # A server stops its metrics and starts them again some seconds after regions have come or gone (HBase's
    # JmxCacheBuster): its page answers without them meanwhile.
    def find_unlogged(query)
      (1..METRICS_TRIES).each do |attempt|
        bean = read_json(query)['beans'].find { |b| b.key?('mutationsWithoutWALCount') }
        return bean if bean
        sleep METRICS_PAUSE_SECONDS if attempt < METRICS_TRIES
      end
      nil
    end

    def info_scheme
      @cluster.conf.getBoolean('hbase.ssl.enabled', false) ? 'https' : 'http'
    end

    def read_json(address)
      Json.parse(read_text(address))
    end

    def read_text(address)
      connection = java.net.URL.new(address).openConnection
      connection.setConnectTimeout(METRICS_CONNECT_MS)
      connection.setReadTimeout(METRICS_READ_MS)
      reader = java.io.BufferedReader.new(java.io.InputStreamReader.new(connection.getInputStream, 'UTF-8'))
      lines = []
      while (line = reader.readLine)
        lines << line
      end
      lines.join("\n")
    ensure
      reader.close if reader
    end
  end
end
