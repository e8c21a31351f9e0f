module TemporalHBase
  # A folder of HBase's layout: this cluster's own root, a backup root or a staging folder. Its configuration makes
  # HBase's own code look for files there.
  class Root
    attr_reader :conf, :files, :path

    # Without `uri` this cluster's own root.
    def initialize(cluster, uri)
      @exported = !uri.nil?
      # HBaseConfiguration.create would parse all files of the configuration again, for each request.
      @conf = org.apache.hadoop.conf.Configuration.new(cluster.conf)
      @conf.set('hbase.rootdir', uri) if uri
      path = HadoopFs::Path.new(@conf.get('hbase.rootdir'))
      @files = path.getFileSystem(@conf)
      @path = @files.makeQualified(path)
    end

    # Everything that its manifests name was written into its archive.
    def exported?
      @exported
    end

    def snapshots
      HadoopFs::Path.new(@path, '.hbase-snapshot')
    end

    # Where a snapshot stands while it is written or exported.
    def unfinished
      HadoopFs::Path.new(snapshots, '.tmp')
    end

    def archive
      HadoopFs::Path.new(@path, 'archive')
    end

    def relative(path)
      path.toUri.getPath[(@path.toUri.getPath.chomp('/').length + 1)..-1]
    end

    def children(path)
      Storages.children(@files, path)
    end

    def exists?(path)
      Storages.exists?(@files, path)
    end
  end

  # What a snapshot's manifest says. It is read whole or not at all: HBase itself takes a folder without its data
  # manifest for a snapshot without regions, and a manifest that was cut off between two regions for a smaller table.
  class Manifest
    INFO = '.snapshotinfo'
    DATA = 'data.manifest'
    NAME = /\A[a-zA-Z0-9_][a-zA-Z0-9_.-]*\z/
    ONE_FILE_FORMAT = 2
    # Not EOFException: a connection that breaks says that too.
    DAMAGE = /\.(FileNotFound|InvalidProtocolBuffer|CorruptedSnapshot|CorruptHFile|Checksum|IllegalArgument|IllegalState|
      IndexOutOfBounds|ArrayIndexOutOfBounds|BufferUnderflow)Exception/x

    attr_reader :root, :table, :description

    # nil when there is no folder of that name.
    def self.find(root, name, temporary = false)
      raise Refusal.new('bad-request', "not the name of a snapshot: #{name}") unless name =~ NAME
      folder = HadoopFs::Path.new(temporary ? root.unfinished : root.snapshots, name)
      root.exists?(folder) ? new(root, folder) : nil
    end

    # What the file system or HBase say of a file that is gone or does not hold what it should: the innermost cause,
    # since HBase says the same when the file system did not answer.
    def self.damage?(error)
      !(ErrorReport.name(([error] + ErrorReport.chain(error)).last) =~ DAMAGE).nil?
    end

    def self.complete?(root, folder)
      ([INFO, DATA] - root.children(folder).map { |status| status.getPath.getName }).empty?
    end

    def initialize(root, folder)
      @root = root
      @folder = folder
      SnapshotSchemas.finish_replacing(root, folder)
      @description = read { utilities.readSnapshotInfo(root.files, folder) }
      # 2.x tells the table as a protobuf string too.
      @table = HB::TableName.valueOf(@description.getTable)
      refuse_without_data
      @manifest = read { snapshots::SnapshotManifest.open(root.conf, root.files, folder, @description) }
      refuse_gaps
    end

    def descriptor
      @manifest.getTableDescriptor
    end

    def archive_folder
      @archive_folder ||= "archive/data/#{@table.getNamespaceAsString}/#{@table.getQualifierAsString}"
    end

    # Of the table itself: not the one that stands for its MOB files, nor a split's parent.
    def regions
      @regions ||= infos.reject { |_, info| info.getEncodedName == mob_region || parent?(info) }.map { |_, info| info }
    end

    # The entries of whole regions, from the one with this number on, until there are `limit`. Then the number of the next
    # region, or nil after the last. Several regions may name one file.
    def store_files(from_region, limit)
      found = []
      infos.drop(from_region).each_with_index do |(manifest, info), at|
        return [found, from_region + at] if found.size >= limit
        manifest.getFamilyFilesList.each do |family|
          folder = family.getFamilyName.toStringUtf8
          family.getStoreFilesList.each { |file| found << store_file(info.getEncodedName, folder, file) }
        end
      end
      [found, nil]
    end

    # The entries of `regions`, each with its description. Replicas have no files of their own.
    def region_entries
      own = regions.select { |info| info.getReplicaId == 0 }.map { |info| [info.getRegionNameAsString, true] }
      names = Hash[own]
      infos.select { |_, info| names[info.getRegionNameAsString] }
    end

    def store_file(region, family, file)
      StoreFile.new(self, region, family, file.getName, file.hasFileSize ? file.getFileSize : nil, region == mob_region)
    end

    private

    def snapshots
      Java::OrgApacheHadoopHbaseSnapshot
    end

    def utilities
      snapshots::SnapshotDescriptionUtils
    end

    def damaged(why)
      raise Refusal.new('damaged', "the manifest #{@folder}: #{why}")
    end

    def read
      yield
    rescue Java::JavaLang::Exception => e
      raise unless Manifest.damage?(e)
      damaged(ErrorReport.clip(e.message))
    end

    def refuse_without_data
      return if @description.getVersion < ONE_FILE_FORMAT
      damaged("#{DATA} is missing") unless @root.exists?(HadoopFs::Path.new(@folder, DATA))
    end

    # Regions of a table meet end to end; keys as hex sort as their bytes do.
    def refuse_gaps
      damaged('it has no table descriptor') if descriptor.nil?
      reached = ''
      keys = regions.map { |info| [Hex.encode(info.getStartKey), Hex.encode(info.getEndKey)] }
      keys.sort.each do |first, last|
        damaged(hole(reached)) if first > reached
        return if last.empty?
        reached = [reached, last].max
      end
      damaged(keys.empty? ? 'it names no region' : hole(reached))
    end

    def hole(key)
      "its table had no region for the rows from \"#{HBUtil::Bytes.toStringBinary(Hex.decode(key))}\". If the table still has that hole, repair it with HBCK2"
    end

    def infos
      @infos ||= (@manifest.getRegionManifests || []).map { |region| [region, region_info(region)] }
    end

    def region_info(region)
      return HB::HRegionInfo.convert(region.getRegionInfo) if classic?
      Java::OrgApacheHadoopHbaseShadedProtobuf::ProtobufUtil.toRegionInfo(region.getRegionInfo)
    end

    def classic?
      !TemporalHBase.java_class?('org.apache.hadoop.hbase.shaded.protobuf.ProtobufUtil')
    end

    def parent?(info)
      info.isOffline && (info.isSplit || info.isSplitParent)
    end

    def mob_region
      return nil unless TemporalHBase.java_class?('org.apache.hadoop.hbase.mob.MobUtils')
      @mob_region ||= Java::OrgApacheHadoopHbaseMob::MobUtils.getMobRegionInfo(@table).getEncodedName
    end
  end

  # One file that a manifest names, under whatever name: its own, a link to another table's, or a reference that a
  # split or a merge has left to the parent's.
  class StoreFile
    PATH = %r{\Aarchive/data/([^/]+)/([^/]+)/([^/]+)/([^/]+)/([^/]+)\z}
    # Neither a link nor a reference, so its path needs none of HBase's slow parsing.
    PLAIN_NAME = /\A[0-9a-f]+\z/

    # Wherever HBase would find what an archive has at this path.
    def self.link(root, path)
      namespace, table, region, family, name = path.match(PATH).to_a.drop(1)
      raise Refusal.new('bad-request', "not a store file of an archive: #{path}") if name.nil?
      links = Java::OrgApacheHadoopHbaseIo::HFileLink
      link = links.createHFileLinkName(HB::TableName.valueOf(namespace, table), region, name)
      links.buildFromHFileLinkPattern(root.conf, HadoopFs::Path.new(family, link))
    end

    def initialize(manifest, region, family, name, told_bytes, mob)
      @manifest = manifest
      @region = region
      @family = family
      @name = name
      @told_bytes = told_bytes
      @mob = mob
      @plain = !(name =~ PLAIN_NAME).nil?
    end

    def kind
      return 'mob' if @mob
      reference? ? 'reference' : 'hfile'
    end

    def reference?
      !@plain && Java::OrgApacheHadoopHbaseRegionserver::StoreFileInfo.isReference(@name)
    end

    # The file that holds the bytes, where an export puts it and where the archive of a root keeps it.
    def archive_path
      @archive_path ||= @plain ? "#{@manifest.archive_folder}/#{@region}/#{@family}/#{@name}" : @manifest.root.relative(link.getArchivePath)
    end

    # Where the file is most likely. HBase looks in three other places before the archive, each of which takes an object store
    # several requests.
    def likely_path(root)
      root.exported? ? HadoopFs::Path.new(root.path, archive_path) : link.getOriginPath
    end

    # Wherever HBase would find it; nil if it is nowhere.
    def find_status
      link.getFileStatus(@manifest.root.files)
    rescue Java::JavaIo::FileNotFoundException => e
      Storages.require_absent(@manifest.root.files, likely_path(@manifest.root), e)
      nil
    end

    # It is also missing when its length is not the manifest's.
    def describe(status)
      told_bytes = reference? || mob_link? ? nil : @told_bytes
      is_whole = !status.nil? && (told_bytes.nil? || told_bytes == status.getLen)
      { 'path' => archive_path, 'kind' => kind, 'bytes' => is_whole ? status.getLen : told_bytes || 0, 'missing' => !is_whole }
    end

    private

    def links
      Java::OrgApacheHadoopHbaseIo::HFileLink
    end

    def link
      @link ||= find_link
    end

    def find_link
      conf = @manifest.root.conf
      return links.buildFromHFileLinkPattern(conf, referred) if reference?
      path = HadoopFs::Path.new(@family, link_name)
      return links.buildFromHFileLinkPattern(conf, path) unless @mob
      mob = Java::OrgApacheHadoopHbaseMob::MobUtils.getQualifiedMobRootDir(conf)
      links.buildFromHFileLinkPattern(mob, HBUtil::HFileArchiveUtil.getArchivePath(conf), path)
    end

    # HBase does not recognise a link to a MOB file of 2.5 or later, and may record the length of the empty link (HB277).
    def mob_link?
      @mob && @name.include?('=')
    end

    def link_name
      return @name if mob_link? || links.isHFileLink(@name)
      links.createHFileLinkName(@manifest.table, @region, @name)
    end

    # A split or merge reference stands for the parent's file.
    def referred
      reference = HadoopFs::Path.new(HadoopFs::Path.new(@region, @family), @name)
      parent = Java::OrgApacheHadoopHbaseRegionserver::StoreFileInfo.getReferredToFile(reference)
      links.createPath(@manifest.table, parent.getParent.getParent.getName, @family, parent.getName)
    end
  end
end
