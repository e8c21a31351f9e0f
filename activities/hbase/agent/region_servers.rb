module TemporalHBase
  # Calls to the server of one region, for answers that HBase's client does not pass on.
  class RegionServers
    CLUSTER_CONNECTION = 'org.apache.hadoop.hbase.client.ClusterConnection'.freeze
    SHADED = 'org.apache.hadoop.hbase.shaded.protobuf.ProtobufUtil'.freeze

    def initialize(cluster, tables)
      @cluster = cluster
      @tables = tables
      @lock = Mutex.new
    end

    # Answers nil for a region that is not open where `hbase:meta` says.
    def list_files(location, family)
      paths = ask(location) { |server, region| protobuf::ProtobufUtil.getStoreFiles(admin_stub(server), region, family) }
      paths && paths.map { |path| path.split('/').last }
    end

    # The ID of the region's last completed write (HB266): 0 before HBase 1.4, and nil if the region is not open. The scan reads
    # no row, and its empty time range keeps it out of all files.
    def read_last_id(location)
      ask(location) do |server, region|
        scan = HBClient::Scan.new
        scan.setTimeRange(0, 0)
        answer = client_stub(server).scan(nil, protobuf::RequestConverter.buildScanRequest(region, scan, 0, true))
        answer.respond_to?(:getMvccReadPoint) ? answer.getMvccReadPoint : 0
      end
    end

    # Whether all earlier writes are in files now. A server does nothing while the region is being flushed, and Admin does not
    # tell. With the marker, even the flush of an empty region accounts for the ID that it takes (HB264).
    def flush(location)
      ask(location) do |server, region|
        asked = protobuf::RequestConverter.buildFlushRegionRequest(region).toBuilder.setWriteFlushWalMarker(true).build
        answer = admin_stub(server).flushRegion(nil, asked)
        answer.getFlushed || answer.getWroteFlushWalMarker
      end
    end

    private

    def ask(location)
      return nil if location.getServerName.nil?
      yield location.getServerName, @tables.region_info(location).getRegionName
    rescue Java::JavaLang::Exception => e
      raise unless away?(e)
      nil
    end

    # A stub wraps the failure of its call. A refusal of the gateway's user does not pass by waiting.
    def away?(error)
      causes = [error] + ErrorReport.chain(error)
      is_denied = causes.any? { |cause| ErrorReport.name(cause).end_with?('AccessDeniedException') }
      !is_denied && causes.any? { |cause| cause.is_a?(Java::JavaIo::IOException) }
    end

    # HBase 3 has no ClusterConnection, so there the agent opens a channel of its own (HB210).
    def admin_stub(server)
      return @cluster.connection.getAdmin(server) if TemporalHBase.java_class?(CLUSTER_CONNECTION)
      Java::OrgApacheHadoopHbaseShadedProtobufGenerated::AdminProtos::AdminService.newBlockingStub(channel(server))
    end

    def client_stub(server)
      return @cluster.connection.getClient(server) if TemporalHBase.java_class?(CLUSTER_CONNECTION)
      Java::OrgApacheHadoopHbaseShadedProtobufGenerated::ClientProtos::ClientService.newBlockingStub(channel(server))
    end

    def channel(server)
      user = Java::OrgApacheHadoopHbaseSecurity::User.getCurrent
      rpc_client.createBlockingRpcChannel(server, user, @cluster.conf.getInt('hbase.rpc.timeout', 60_000))
    end

    # It closes idle connections by itself. It needs no cluster ID, which only selects a delegation token.
    def rpc_client
      @lock.synchronize { @rpc_client ||= Java::OrgApacheHadoopHbaseIpc::RpcClientFactory.createClient(@cluster.conf, nil) }
    end

    def protobuf
      @protobuf ||= TemporalHBase.java_class?(SHADED) ? Java::OrgApacheHadoopHbaseShadedProtobuf : Java::OrgApacheHadoopHbaseProtobuf
    end
  end
end
