module TemporalHBase
  # The files of bulk loads: where the source has them now, and how the target takes their copies.
  class LoadedFiles
    LOADER = 'org.apache.hadoop.hbase.tool.BulkLoadHFiles'
    LOADER_OF_2_0 = 'org.apache.hadoop.hbase.tool.LoadIncrementalHFiles'
    # The target may have fewer regions than the source, so that one of them gets more files than the default of 32.
    MAX_FILES_KEY = 'hbase.mapreduce.bulkload.max.hfiles.perRegion.perFamily'
    # Links and references have other signs in their names.
    OWN_FILE = /\A[0-9a-f]+(_SeqId_\d+_)?\z/

    def initialize(cluster, wals)
      @cluster = cluster
      @wals = wals
    end

    def list_loaded_files(request)
      table = request.table
      root = Root.new(@cluster, nil)
      folder = "archive/data/#{table.getNamespaceAsString}/#{table.getQualifierAsString}"
      loads = @wals.bulk_loads([table.getNameAsString], request).map do |_, at, _, paths|
        paths.map do |path|
          region, family, name = path.split('/')
          { 'region' => region, 'family' => family, 'name' => name, 'atMs' => at, 'uri' => find(root, "#{folder}/#{path}") }
        end
      end
      loads.flatten
    end

    def list_table_files(request)
      table = request.table
      root = Root.new(@cluster, nil)
      folder = HadoopFs::Path.new(root.path, "data/#{table.getNamespaceAsString}/#{table.getQualifierAsString}")
      return nil unless root.files.exists(folder)
      families = @cluster.admin { |admin| Descriptors.of(admin).read(admin, table).getColumnFamilies.to_a }
      regions = root.children(folder).map { |status| status.getPath }.select { |path| path.getName =~ /\A[0-9a-f]+\z/ }
      @cluster.bulk_fan_out.map(regions) do |region|
        request.stop_if_cancelled
        families.map { |family| list_store(root, table, region, family) }
      end.flatten
    end

    # HBase splits a file that spans regions, and moves the files out of the folder.
    def load_files(request)
      conf = HB::HBaseConfiguration.create(@cluster.conf)
      conf.setInt(MAX_FILES_KEY, java.lang.Integer::MAX_VALUE)
      conf.set('create.table', 'no')
      folder = HadoopFs::Path.new(request.fetch('folder'))
      folder = folder.getFileSystem(conf).makeQualified(folder)
      request.change do
        next Java::OrgApacheHadoopHbaseTool::BulkLoadHFiles.create(conf).bulkLoad(request.table, folder) if TemporalHBase.java_class?(LOADER)
        load_before_2_2(conf, request.table, folder)
      end
      nil
    end

    private

    def list_store(root, table, region, family)
      store = { 'region' => region.getName, 'family' => family.getNameAsString }
      files = root.children(HadoopFs::Path.new(region, store['family'])).select { |status| status.getPath.getName =~ OWN_FILE }
      files.map do |status|
        name = status.getPath.getName
        next if Descriptors.mob?(family) && MobFiles.compaction?(@cluster, table.getNameAsString, ["#{store['region']}/#{store['family']}/#{name}"])
        store.merge('name' => name, 'atMs' => status.getModificationTime, 'uri' => status.getPath.to_s)
      end.compact
    end

    def find(root, path)
      StoreFile.link(root, path).getAvailablePath(root.files).to_s
    rescue Java::JavaIo::FileNotFoundException
      nil
    end

    def load_before_2_2(conf, name, folder)
      package = TemporalHBase.java_class?(LOADER_OF_2_0) ? Java::OrgApacheHadoopHbaseTool : Java::OrgApacheHadoopHbaseMapreduce
      locator = @cluster.connection.getRegionLocator(name)
      @cluster.admin do |admin|
        @cluster.table(name) { |table| package::LoadIncrementalHFiles.new(conf).doBulkLoad(folder, admin, table, locator) }
      end
    ensure
      locator.close if locator
    end
  end
end
