module TemporalHBase
  class Tables
    def self.family_of(descriptor, name)
      family = descriptor.respond_to?(:getColumnFamily) ? descriptor.getColumnFamily(Descriptors.bytes(name)) : nil
      family ||= descriptor.getFamily(Descriptors.bytes(name)) if descriptor.respond_to?(:getFamily)
      family || raise(Refusal.new('not-found', "table #{descriptor.getTableName} has no family #{name}"))
    end

    attr_writer :work

    # A replica of a region reports the files of its primary once more.
    def self.primary?(region_name)
      region_name !~ /,\d+_[0-9A-F]{4}\.[0-9a-f]{32}\.\z/
    end

    def initialize(cluster, files)
      @cluster = cluster
      @files = files
    end

    def warm_up
      @cluster.admin { |admin| admin.listTableNames }
      @cluster.files.getFileStatus(@cluster.root_dir)
    end

    def list_tables(_request)
      @cluster.admin { |admin| admin.listTableNames.map { |t| t.getNameAsString } }
    end

    def read_table(request)
      table = request.table
      @cluster.admin do |admin|
        begin
          describe(admin, table)
        rescue Java::OrgApacheHadoopHbase::TableNotFoundException
          nil
        end
      end
    end

    def table_enabled?(request)
      enabled?(request.table)
    rescue Java::OrgApacheHadoopHbase::TableNotFoundException
      false
    end

    def read_schemas(request)
      request.fetch('tables').map do |name|
        begin
          @cluster.admin { |admin| schema(admin, HB::TableName.valueOf(name)) }
        rescue Java::OrgApacheHadoopHbase::TableNotFoundException
          nil
        end
      end.compact
    end

    # One server after another, since the calls of a cutover need the threads that ask several servers at once.
    def read_request_counts(request)
      # The name of a region begins with that of its table, in which HBase escapes every byte beyond ASCII.
      wanted = request.fetch('tables').map { |name| HB::TableName.valueOf(name) }.
        inject({}) { |names, table| names.update(HBUtil::Bytes.toStringBinary(table.getName) => table.getNameAsString) }
      only = wanted.size == 1 ? HB::TableName.valueOf(wanted.values.first) : nil
      @cluster.admin { |admin| region_counts(admin, only) }.map do |counts|
        table, rest = counts['region'].split(',', 2)
        wanted[table] && counts.merge('region' => "#{wanted[table]},#{rest}")
      end.compact
    end

    def read_table_size(request)
      table = request.table
      folder = HadoopFs::Path.new(@cluster.root_dir, "data/#{table.getNamespaceAsString}/#{table.getQualifierAsString}")
      @cluster.admin do |admin|
        # Servers report nothing of a disabled table, and leave MOB files out.
        stored = admin.isTableEnabled(table) ? size_bytes(admin, table) : folder_bytes(folder)
        has_mob = Descriptors.of(admin).read(admin, table).getColumnFamilies.any? { |family| Descriptors.mob?(family) }
        stored + (has_mob ? folder_bytes(MobFiles.folder(@cluster, table)) : 0)
      end
    end

    def list_regions(request)
      regions(request.table)
    end

    def list_servers_of(request)
      servers = request.fetch('tables').map { |name| servers_of(HB::TableName.valueOf(name)) }.flatten(1)
      servers.map { |server| server.to_s }
    end

    def every_region_open?(request)
      open?(request.table)
    end

    def open?(table)
      return false unless @cluster.admin { |admin| admin.isTableEnabled(table) }
      found = regions(table)
      !found.empty? && found.all? { |region| region['online'] }
    end

    def list_namespaces(_request)
      @cluster.admin { |admin| admin.listNamespaceDescriptors.map { |n| n.getName } }
    end

    def create_namespace(request)
      builder = HB::NamespaceDescriptor.create(request.fetch('namespace'))
      (request['properties'] || {}).each { |key, value| builder.addConfiguration(key, value) }
      descriptor = builder.build
      @cluster.admin { |admin| request.change { admin.createNamespace(descriptor) } }
      nil
    end

    def delete_namespace(request)
      @cluster.admin { |admin| request.change { admin.deleteNamespace(request.fetch('namespace')) } }
      nil
    end

    def create_table(request)
      keys = request.fetch('splitKeys').map { |key| Hex.decode(key) }
      @cluster.admin do |admin|
        descriptor = Descriptors.of(admin).create(request.table, request.fetch('families'), request['attributes'] || {})
        request.change { keys.empty? ? admin.createTable(descriptor) : Procedures.run(admin, :createTable, descriptor, matrix(keys)) }
      end
      nil
    end

    def enable_table(request)
      @cluster.admin { |admin| request.change { Procedures.run(admin, :enableTable, request.table) } }
      nil
    end

    # HBase 1.x has no such call.
    def clear_block_cache(request)
      @cluster.admin do |admin|
        failures = admin.respond_to?(:clearBlockCache) ? request.change { admin.clearBlockCache(request.table) }.getExceptions : {}
        raise failures.values.first unless failures.empty?
      end
      nil
    end

    def disable_table(request)
      @work.free(request)
      @cluster.admin do |admin|
        request.change do
          @files.refuse_when_marked(request['markPath'])
          Procedures.run(admin, :disableTable, request.table)
        end
      end
      nil
    end

    def delete_table(request)
      @cluster.admin { |admin| request.change { Procedures.run(admin, :deleteTable, request.table) } }
      nil
    end

    # A fence that an attempt before this one has queued is waited for: another one would stand behind it, and behind
    # the unfence as well.
    def alter_table(request)
      table = request.table
      return @work.wait_for_fence(request) if request['markPath'] && @work.fence_queued?(table)
      @work.wait_for_others(request)
      alter(table, request.fetch('change')) do |apply|
        request.change do
          @files.refuse_when_marked(request['markPath'])
          apply.call
        end
      end
      nil
    end

    # Files of families, and edits that a crash has left to be replayed. A disabled table has nothing in memory.
    def stored?(table)
      root = @cluster.root_dir
      folder = "data/#{table.getNamespaceAsString}/#{table.getQualifierAsString}"
      found = root.getFileSystem(@cluster.conf).globStatus(HadoopFs::Path.new(root, "#{folder}/[0-9a-f]*/[^.]*/[^.]*"))
      (found || []).any? { |file| file.isFile && file.getPath.getName !~ /\.seqid\z/ }
    end

    def read_only?(table)
      @cluster.admin { |admin| Descriptors.of(admin).read(admin, table).isReadOnly }
    end

    def families(table)
      @cluster.admin { |admin| Descriptors.of(admin).read(admin, table).getColumnFamilies.map { |f| f.getNameAsString }.sort }
    end

    def enabled?(table)
      @cluster.admin { |admin| admin.isTableEnabled(table) }
    end

    # Yields the change itself, so that the caller's checks stand right before it.
    def alter(table, change)
      @cluster.admin do |admin|
        line = Descriptors.of(admin)
        descriptor = line.changed(line.read(admin, table), change)
        yield lambda { change['keepsRegionsOpen'] ? line.store(admin, descriptor) : line.modify(admin, table, descriptor) }
      end
    end

    def regions(table)
      locations = locations(table)
      online = online_regions(locations.map { |l| l.getServerName }.compact.uniq)
      locations.map { |location| region(location, online) }
    end

    def locations(table)
      locator = @cluster.connection.getRegionLocator(table)
      locator.getAllRegionLocations.select { |l| replica_of(l) == 0 }
    ensure
      locator.close if locator
    end

    def region_info(location)
      location.respond_to?(:getRegion) ? location.getRegion : location.getRegionInfo
    end

    def first_family(table)
      @cluster.admin { |admin| Descriptors.of(admin).read(admin, table).getColumnFamilies[0].getName }
    end

    private

    def servers_of(table)
      locations(table).map { |location| location.getServerName }.compact
    rescue Java::OrgApacheHadoopHbase::TableNotFoundException
      []
    end

    def replica_of(location)
      region_info(location).getReplicaId
    end

    def region(location, online)
      info = region_info(location)
      server = location.getServerName
      name = info.getEncodedName
      { 'encodedName' => name, 'startKey' => Hex.encode(info.getStartKey), 'endKey' => Hex.encode(info.getEndKey),
        'server' => server && server.to_s, 'online' => !server.nil? && (online[server.to_s] || {}).key?(name) }
    end

    # What the servers themselves say they serve; one that does not answer serves nothing.
    def online_regions(servers)
      names = @cluster.fan_out.map(servers) { |server| regions_on(server) }
      Hash[servers.map { |s| s.to_s }.zip(names)]
    end

    def regions_on(server)
      @cluster.admin do |admin|
        found = admin.respond_to?(:getDescriptor) ? admin.getRegions(server) : admin.getOnlineRegions(server)
        found.inject({}) { |names, info| names.update(info.getEncodedName => true) }
      end
    rescue Java::JavaIo::IOException
      {}
    end

    def describe(admin, table)
      found = schema(admin, table)
      info = admin.respond_to?(:getDescriptor) ? admin.getRegions(table) : admin.getTableRegions(table)
      found.merge('enabled' => admin.isTableEnabled(table), 'regions' => info.count { |one| one.getReplicaId == 0 })
    end

    def schema(admin, table)
      stored = Descriptors.of(admin).read(admin, table)
      holds = HoldDescriptors.folders(Descriptors.attributes(stored)).values
      descriptor = holds.empty? ? stored : HoldDescriptors.without(stored)
      { 'table' => table.getNameAsString, 'readOnly' => descriptor.isReadOnly, 'durability' => descriptor.getDurability.to_s,
        'families' => descriptor.getColumnFamilies.map { |f| Descriptors.family(f) },
        'coprocessors' => Descriptors.coprocessors(descriptor),
        'attributes' => Descriptors.attributes(descriptor), 'holds' => holds.empty? ? nil : holds }
    end

    # A gateway that may not read HBase's root can still compare and copy, by the size that the servers report.
    def folder_bytes(folder)
      folder.getFileSystem(@cluster.conf).getContentSummary(folder).getLength
    rescue Java::JavaIo::FileNotFoundException, Java::OrgApacheHadoopSecurity::AccessControlException
      0
    end

    def size_bytes(admin, table)
      return classic_size_bytes(admin, table) unless admin.respond_to?(:getRegionMetrics)
      servers = locations(table).map { |l| l.getServerName }.compact.uniq
      sizes = @cluster.fan_out.map(servers) do |server|
        metrics = @cluster.admin { |a| a.getRegionMetrics(server, table) }.select { |m| Tables.primary?(m.getNameAsString) }
        metrics.inject(0) { |sum, m| sum + m.getStoreFileSize.get(HB::Size::Unit::BYTE).to_i }
      end
      sizes.inject(0) { |sum, n| sum + n }
    end

    # A server can report one table or all of them. The compare asks for each table of a wave by itself.
    def region_counts(admin, only)
      if admin.respond_to?(:getRegionMetrics)
        metrics = Status.read_servers(@cluster).map { |server| admin.getRegionMetrics(*[server, only].compact).to_a }.flatten(1)
        return metrics.map { |m| { 'region' => m.getNameAsString, 'reads' => m.getReadRequestCount, 'writes' => m.getWriteRequestCount } }
      end
      status = admin.getClusterStatus
      loads = status.getServers.to_a.map { |server| status.getLoad(server).getRegionsLoad.values.to_a }.flatten(1)
      loads.map { |l| { 'region' => l.getNameAsString, 'reads' => l.getReadRequestsCount, 'writes' => l.getWriteRequestsCount } }
    end

    def classic_size_bytes(admin, table)
      prefix = table.getNameAsString + ','
      status = admin.getClusterStatus
      status.getServers.inject(0) do |sum, server|
        loads = status.getLoad(server).getRegionsLoad.values.select { |l| Tables.primary?(l.getNameAsString) }
        sum + loads.inject(0) { |n, l| l.getNameAsString.index(prefix) == 0 ? n + l.getStorefileSizeMB * 1_048_576 : n }
      end
    end

    def matrix(rows)
      result = java.lang.reflect.Array.newInstance(Java::byte[0].new.java_class, rows.size)
      rows.each_with_index { |row, i| result[i] = row }
      result
    end
  end
end
