module TemporalHBase
  # What stands around tables, so that neither a snapshot nor replication carries it, and how others fare beside them.
  class Surroundings
    CONNECT_TIMEOUT_MS = 3000
    # A source that has shipped nothing yet reports the largest number there is.
    MAX_LAG_MS = 31_536_000_000
    CHECKER = 'org.apache.hadoop.hbase.util.TableDescriptorChecker'
    # Codecs, keys and classes of the servers, which a gateway need not have.
    OF_SERVERS = ['hbase.master.check.compression', 'hbase.master.check.encryption']
    LABELS = 'hbase:labels'
    SYSTEM_LABEL = 'system'
    CLASS_ATTRIBUTE = /\Acoprocessor|SPLIT_POLICY/i

    def initialize(cluster, limits, permissions)
      @cluster = cluster
      @limits = limits
      @permissions = permissions
    end

    # What may not be read is answered with its reason: the one who judges decides what that means.
    def read_surroundings(request)
      tables = request.fetch('tables').map { |name| HB::TableName.valueOf(name) }
      unread = []
      look = lambda { |what, absent, method, *args| looked(what, unread, absent) { send(method, *args) } }
      {
        'quotas' => look.call('quotas', [], :quotas, tables), 'hasQuotas' => look.call('quotas', false, :exists?, 'hbase:quota'),
        'globalQuotas' => look.call('quotas', [], :global_quotas), 'spaceQuotas' => look.call('quotas', [], :space_quotas, tables),
        'groups' => look.call('region server groups', [], :groups, tables), 'grants' => look.call('permissions', [], :grants, tables),
        'globalGrants' => look.call('permissions', [], :global_grants), 'hasGrants' => look.call('permissions', false, :authorized?),
        'hasLabels' => look.call('visibility labels', false, :exists?, LABELS),
        'labels' => look.call('visibility labels', nil, :labels),
        'hidesLabeledCells' => look.call('visibility labels', nil, :hides_labeled_cells?),
        'hasGroups' => look.call('region server groups', false, :exists?, 'hbase:rsgroup'),
        'namespaces' => look.call('namespaces', [], :namespace_properties, tables),
        'encryptionZone' => look.call('the encryption zone of the root', nil, :encryption_zone),
        'masterKeys' => master_keys,
        'spaceLeftBytes' => look.call('the HDFS quota of the root', nil, :space_left), 'unread' => unread.uniq { |one| one['what'] }
      }
    end

    # The part of it that is set again, without what is slow to read. Whoever asks needs all of it.
    def read_limits(request)
      tables = request.fetch('tables').map { |name| HB::TableName.valueOf(name) }
      { 'quotas' => quotas(tables), 'groups' => groups(tables), 'grants' => grants(tables) }
    end

    # What a scan of this user leaves out without any error (HB273).
    def find_hidden_cells(request)
      { 'labeled' => hides_labeled_cells?, 'families' => @permissions.list_unreadable(request.fetch('tables')) }
    end

    # A gateway has the jars of the servers' HBase; what a site adds to the servers alone is not seen.
    def find_missing_classes(request)
      request.fetch('names').reject { |name| loadable?(name) }
    end

    def find_missing_codecs(request)
      request.fetch('names').reject { |name| codec?(name) }
    end

    # Schemas with which a master of this HBase would not clone a snapshot, by its own check; only 2.3 and later offer it.
    def find_refused_schemas(request)
      return [] unless TemporalHBase.java_class?(CHECKER)
      conf = HB::HBaseConfiguration.create(@cluster.conf)
      OF_SERVERS.each { |name| conf.set(name, 'false') }
      request.fetch('tables').map { |schema| { 'table' => schema['table'], 'why' => schema_refusal(conf, schema) } }
    end

    # As each server reported it to the master, by peer.
    def read_peer_lags(_request)
      status = Status.read_loads(@cluster)
      status.servers.map { |server| lags(server.to_s, status.load(server)) }.flatten
    end

    # Before 2.3 a server that has received nothing reports its start as that time, and has no count to tell it by.
    def read_last_received_ms(_request)
      status = Status.read_loads(@cluster)
      sinks = status.servers.map { |server| status.load(server).getReplicationLoadSink }.compact
      used = sinks.select { |sink| sink.respond_to?(:getTotalOpsProcessed) && sink.getTotalOpsProcessed > 0 }
      used.map(&:getTimestampsOfLastAppliedOp).max
    end

    # One call to the master, so a region server that hangs holds up no one. Only HDFS keeps blocks on the servers' hosts.
    def read_locality(request)
      prefixes = request.fetch('tables').map { |name| HB::TableName.valueOf(name).getNameAsString + ',' }
      stores = hdfs?(root_and_files.last) ? Status.read_loads(@cluster).stores_of(prefixes) : []
      { 'bytes' => stores.inject(0) { |sum, (bytes, _)| sum + bytes },
        'localBytes' => stores.inject(0) { |sum, (bytes, share)| sum + (bytes * share).round } }
    end

    # A server reports the coprocessors of all its regions in one list, so those of the tables' descriptors are taken out.
    def list_server_coprocessors(_request)
      loaded = Status.read_loads(@cluster).coprocessors - HoldDescriptors::CLASSES
      tables = @cluster.admin { |admin| admin.respond_to?(:listTableDescriptors) ? admin.listTableDescriptors : admin.listTables }
      loaded - tables.map { |descriptor| Descriptors.coprocessors(descriptor) }.flatten.map { |name| name.split(/[.$]/).last }
    end

    def probe_ports(request)
      @cluster.fan_out.map(request.fetch('endpoints')) do |endpoint|
        { 'host' => endpoint['host'], 'port' => endpoint['port'], 'why' => refusal(endpoint['host'], endpoint['port']) }
      end
    end

    private

    def schema_refusal(conf, schema)
      attributes = schema['attributes'].reject { |name, _| name =~ CLASS_ATTRIBUTE }
      table = HB::TableName.valueOf(schema['table'])
      HBUtil::TableDescriptorChecker.sanityCheck(conf, Descriptors::Modern.create(table, schema['families'], attributes))
      nil
    rescue Java::JavaLang::Exception => e
      ErrorReport.clip(e.message)
    end

    def looked(what, unread, absent)
      yield
    rescue Java::JavaIo::IOException => e
      unread << { 'what' => what, 'why' => ErrorReport.clip(e.message) }
      absent
    end

    # nil where the gateway cannot read them, as is usual. Why is not said: the address of a keystore has its password.
    def master_keys
      conf = @cluster.conf
      return nil if conf.get('hbase.crypto.keyprovider').nil?
      names = [conf.get('hbase.crypto.master.key.name', 'hbase'), conf.get('hbase.crypto.master.alternate.key.name')].compact
      names.map { |name| check_value(Java::OrgApacheHadoopHbaseIoCrypto::Encryption.getSecretKeyForSubject(name, conf)) }
    rescue Java::JavaIo::IOException, Java::JavaLang::RuntimeException
      nil
    end

    # The usual key check value: the first bytes of a block of zeros, encrypted. It tells keys apart, and nothing of them.
    def check_value(key)
      cipher = javax.crypto.Cipher.getInstance('AES/ECB/NoPadding')
      cipher.init(javax.crypto.Cipher::ENCRYPT_MODE, javax.crypto.spec.SecretKeySpec.new(key.getEncoded, 'AES'))
      Hex.encode(cipher.doFinal(Java::byte[16].new))[0, 6]
    end

    # The masters make the same test. A name that this line does not know is an IllegalArgumentException.
    def codec?(name)
      HBUtil::CompressionTest.testCompression(name)
    rescue Java::JavaLang::IllegalArgumentException, Java::JavaLang::LinkageError
      false
    end

    # A class whose parent is gone is there, and cannot be used.
    def loadable?(name)
      TemporalHBase.java_class?(name)
    rescue Java::JavaLang::LinkageError
      false
    end

    def namespace_properties(tables)
      wanted = namespaces(tables)
      found = @cluster.admin { |admin| admin.listNamespaceDescriptors.to_a }.select { |one| wanted.include?(one.getName) }
      described = found.map do |one|
        { 'name' => one.getName, 'properties' => one.getConfiguration.inject({}) { |map, (key, value)| map.merge(key => value) },
          'regions' => @limits.count_regions(one) }
      end
      described.reject { |one| one['properties'].empty? }
    end

    def quotas(tables)
      @limits.quotas(tables)
    end

    def global_quotas
      @limits.global_quotas
    end

    def space_quotas(tables)
      @limits.space_quotas(tables)
    end

    def groups(tables)
      @limits.groups(tables)
    end

    def grants(tables)
      @permissions.list(tables)
    end

    def global_grants
      @permissions.list_global
    end

    def authorized?
      @permissions.enabled?
    end

    def namespaces(tables)
      tables.map { |table| table.getNamespaceAsString }.uniq
    end

    def exists?(system_table)
      @limits.exists?(system_table)
    end

    # The key of a row is the number by which cells name the label in its column 0 (HB154).
    def labels
      return nil unless exists?(LABELS)
      scan = HBClient::Scan.new.addColumn(Descriptors.bytes('f'), Java::byte[1].new)
      @cluster.table(HB::TableName.valueOf(LABELS)) do |table|
        scanner = table.getScanner(scan)
        begin
          found = {}
          while (row = scanner.next)
            found[HBUtil::Bytes.toString(row.value)] = HBUtil::Bytes.toInt(row.getRow)
          end
          found
        ensure
          scanner.close
        end
      end
    end

    # Only the label `system` shows every cell, and `hbase:labels` shows the other labels only to a user who has it (HB273).
    def hides_labeled_cells?
      client = Java::OrgApacheHadoopHbaseSecurityVisibility::VisibilityClient
      return false unless client.isCellVisibilityEnabled(@cluster.connection)
      return false if unless_denied({}) { labels || {} }.keys.any? { |label| label != SYSTEM_LABEL }
      unless_denied(true) { client.listLabels(@cluster.connection, '.*').getLabelCount > 0 }
    end

    def unless_denied(answer)
      yield
    rescue Java::JavaLang::Exception => e
      raise unless ([e] + ErrorReport.chain(e)).any? { |cause| "#{ErrorReport.name(cause)} #{cause.message}" =~ /AccessDenied/ }
      answer
    end

    def encryption_zone
      root, files = root_and_files
      Files.encryption_zone(files, root)
    end

    # Raw bytes, replicas counted; nil without a quota.
    # Only HDFS has quotas. A bucket would answer too, but only after a walk over every file of the root.
    def space_left
      root, files = root_and_files
      return nil unless hdfs?(files)
      # Before Hadoop 2.8 only the summary has the quota, for which the NameNode counts the files.
      usage = files.respond_to?(:getQuotaUsage) ? files.getQuotaUsage(root) : files.getContentSummary(root)
      usage.getSpaceQuota < 0 ? nil : usage.getSpaceQuota - usage.getSpaceConsumed
    end

    def hdfs?(files)
      %w[hdfs viewfs].include?(files.getUri.getScheme)
    end

    def root_and_files
      root = @cluster.root_dir
      [root, root.getFileSystem(@cluster.conf)]
    end

    # A recovered queue is named after its peer and the dead server.
    def lags(server, load)
      load.getReplicationLoadSourceList.map do |source|
        { 'server' => server, 'peer' => source.getPeerID.split('-')[0],
          'lagMs' => [source.getReplicationLag, MAX_LAG_MS].min, 'queuedWals' => source.getSizeOfLogQueue }
      end
    end

    # nil when the port takes a connection.
    def refusal(host, port)
      address = java.net.InetSocketAddress.new(host, port)
      return 'the name does not resolve' if address.isUnresolved
      socket = java.net.Socket.new
      socket.connect(address, CONNECT_TIMEOUT_MS)
      nil
    rescue Java::JavaNet::SocketTimeoutException
      "no answer within #{CONNECT_TIMEOUT_MS} ms"
    rescue Java::JavaIo::IOException => e
      e.message
    ensure
      socket.close if socket
    end
  end
end
