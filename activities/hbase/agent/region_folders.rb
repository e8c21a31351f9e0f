module TemporalHBase
  # The folders of a table's regions, by which a restore in place decides what it keeps (HB125).
  class RegionFolders
    NO_FAMILY = /\A(\.|recovered\.edits\z)/

    def initialize(cluster)
      @cluster = cluster
    end

    def list_region_folders(request)
      table = request.table
      root = Root.new(@cluster, nil)
      folder = HadoopFs::Path.new(root.path, "data/#{table.getNamespaceAsString}/#{table.getQualifierAsString}")
      regions = root.children(folder).map { |status| status.getPath }.select { |path| path.getName =~ /\A[0-9a-f]+\z/ }
      @cluster.bulk_fan_out.map(regions) do |path|
        { 'name' => path.getName, 'references' => list_references(root, path) }.merge(read_description(root, path))
      end
    end

    private

    def region_server
      Java::OrgApacheHadoopHbaseRegionserver
    end

    def read_description(root, path)
      { 'describedMs' => root.files.getFileStatus(HadoopFs::Path.new(path, '.regioninfo')).getModificationTime,
        'describedRegion' => region_server::HRegionFileSystem.loadRegionInfoFileContent(root.files, path).getEncodedName }
    rescue Java::JavaIo::FileNotFoundException
      {}
    end

    # A file such as `recovered.edits/12.seqid` has the name of a reference too.
    def list_references(root, path)
      families = root.children(path).select { |status| status.isDirectory && status.getPath.getName !~ NO_FAMILY }
      names = families.map { |family| root.children(family.getPath).map { |file| file.getPath.getName } }.flatten
      names.select { |name| region_server::StoreFileInfo.isReference(name) }
    end
  end
end
