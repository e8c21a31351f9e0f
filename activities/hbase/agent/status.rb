module TemporalHBase
  # What the master says about the cluster now: `ClusterMetrics` on 2.x and later, `ClusterStatus` on 1.x.
  class Status
    MIB = 1_048_576
    BEFORE_2_5 = /\A(1\.|2\.[0-4]\.)/

    def self.read(cluster)
      cluster.admin do |admin|
        admin.respond_to?(:getClusterMetrics) ? ModernStatus.new(admin.getClusterMetrics) : Status.new(admin.getClusterStatus)
      end
    end

    # Who is alive, without the load of each region: what is asked every second must stay cheap.
    def self.read_servers(cluster)
      cluster.admin do |admin|
        return Status.new(admin.getClusterStatus).servers unless admin.respond_to?(:getClusterMetrics)
        names = HB::ClusterMetrics::Option.values.find { |option| option.name == 'SERVERS_NAME' }
        # HBase 2.0 and 2.1 name their servers only together with the loads (HB137).
        return read_loads(cluster).servers if names.nil?
        admin.getClusterMetrics(java.util.EnumSet.of(names)).getServersName.to_a
      end
    end

    # Only the live servers, with their loads.
    def self.read_loads(cluster)
      cluster.admin do |admin|
        return Status.new(admin.getClusterStatus) unless admin.respond_to?(:getClusterMetrics)
        ModernStatus.new(admin.getClusterMetrics(java.util.EnumSet.of(HB::ClusterMetrics::Option::LIVE_SERVERS)))
      end
    end

    # The master's version, which may differ from that of the gateway's jars.
    def self.read_version(cluster)
      cluster.admin do |admin|
        return admin.getClusterStatus.getHBaseVersion unless admin.respond_to?(:getClusterMetrics)
        admin.getClusterMetrics(java.util.EnumSet.of(HB::ClusterMetrics::Option::HBASE_VERSION)).getHBaseVersion
      end
    end

    # Regions that are being moved, opened or closed, without the load of the servers.
    def self.read_transitions(admin)
      return ModernStatus.transitions_of(admin) if admin.respond_to?(:getClusterMetrics)
      found = admin.getClusterStatus.getRegionsInTransition
      (found.respond_to?(:values) ? found.values : found).map { |state| describe_transition(state) }
    end

    def self.describe_transition(state)
      region = state.getRegion
      { 'table' => region.getTable.getNameAsString, 'region' => region.getEncodedName, 'state' => state.getState.to_s }
    end

    def initialize(status)
      @status = status
    end

    def cluster_id
      @status.getClusterId
    end

    def version
      @status.getHBaseVersion
    end

    def master
      @status.getMaster
    end

    def master_info_port
      @status.respond_to?(:getMasterInfoPort) ? @status.getMasterInfoPort : -1
    end

    def backup_masters
      @status.getBackupMasters.map { |s| s.to_s }
    end

    def servers
      @status.getServers.to_a
    end

    def dead_servers
      @status.getDeadServerNames.map { |s| s.to_s }
    end

    def transitions
      @status.getRegionsInTransition.to_a
    end

    def regions
      @status.getRegionsCount
    end

    def load(server)
      @status.getLoad(server)
    end

    # The server's own clock at its last report to the master.
    def reported_at_ms(server)
      load(server).obtainServerLoadPB.getReportEndTime
    end

    def server_names
      servers.map { |s| s.to_s }
    end

    # [[bytes, share that is on its server's host], ...] of each region with files whose name begins with one of `prefixes`.
    # Servers report whole MiB, and older ones 0 for a small region.
    def stores_of(prefixes)
      regions = servers.map { |server| region_loads(server) }.flatten(1)
      wanted = regions.select { |region| region.getNameAsString.start_with?(*prefixes) && Tables.primary?(region.getNameAsString) }
      wanted.select { |region| files?(region) }.map { |region| [[stored_bytes(region), MIB].max, region.getDataLocality] }
    end

    # Class names without their packages.
    def coprocessors
      servers.map { |server| coprocessors_of(server) }.flatten.uniq
    end

    private

    def coprocessors_of(server)
      load(server).getRsCoprocessors.to_a
    end

    def region_loads(server)
      load(server).getRegionsLoad.values.to_a
    end

    def files?(region)
      region.getStorefiles > 0
    end

    def stored_bytes(region)
      region.getStorefileSizeMB * MIB
    end
  end

  class ModernStatus < Status
    def self.transitions_of(admin)
      only = HB::ClusterMetrics::Option::REGIONS_IN_TRANSITION
      admin.getClusterMetrics(java.util.EnumSet.of(only)).getRegionStatesInTransition.map { |s| describe_transition(s) }
    end

    def master
      @status.getMasterName
    end

    def backup_masters
      @status.getBackupMasterNames.map { |s| s.to_s }
    end

    def servers
      @status.getLiveServerMetrics.keySet.to_a
    end

    def transitions
      @status.getRegionStatesInTransition.to_a
    end

    def regions
      @status.getRegionCount
    end

    def load(server)
      @status.getLiveServerMetrics.get(server)
    end

    def reported_at_ms(server)
      load(server).getReportTimestamp
    end

    private

    def coprocessors_of(server)
      load(server).getCoprocessorNames.to_a
    end

    def region_loads(server)
      load(server).getRegionMetrics.values.to_a
    end

    def files?(region)
      region.getStoreFileCount > 0
    end

    def stored_bytes(region)
      region.getStoreFileSize.get(HB::Size::Unit::BYTE).to_i
    end
  end
end
