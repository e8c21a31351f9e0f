module TemporalHBase
  # The store files that the regions of a table read. Their servers are asked, since a folder also has the files that a
  # compaction has replaced (HB135).
  class StoreFiles
    def initialize(cluster, tables, servers)
      @cluster = cluster
      @tables = tables
      @servers = servers
    end

    def list_store_files(request)
      table = request.table
      families = @cluster.admin { |admin| Descriptors.of(admin).read(admin, table).getColumnFamilies.map { |f| f.getName } }
      root = Root.new(@cluster, nil)
      folder = HadoopFs::Path.new(root.path, "data/#{table.getNamespaceAsString}/#{table.getQualifierAsString}")
      # A gateway does not see a root that is on the local disk of another host.
      folder = nil unless root.files.exists(folder)
      @cluster.bulk_fan_out.map(@tables.locations(table)) { |location| describe(location, families, root, folder) }
    rescue HB::TableNotFoundException
      nil
    end

    private

    def describe(location, families, root, folder)
      region = @tables.region_info(location).getEncodedName
      stores = families.map { |family| [family, @servers.list_files(location, family)] }
      return { 'region' => region, 'missing' => [] } if stores.any? { |_family, names| names.nil? }
      missing = stores.map do |family, names|
        next [] if folder.nil? || names.empty?
        store = HadoopFs::Path.new(folder, "#{region}/#{HBUtil::Bytes.toString(family)}")
        absent = find_absent(names, root.children(store).map { |file| file.getPath.getName })
        # A compaction may have replaced the file between the two looks.
        absent &= @servers.list_files(location, family) || [] unless absent.empty?
        absent.map { |name| "#{store}/#{name}" }
      end
      { 'region' => region, 'files' => stores.map { |_family, names| names }.flatten, 'missing' => missing.flatten }
    end

    # With the file tracker FILE, a link or a reference can be an entry of the tracker's list alone (HBASE-27826).
    def find_absent(names, listed)
      expected = listed.include?('.filelist') ? names.reject { |name| name =~ /[=.]/ } : names
      expected - listed
    end
  end
end
