module TemporalHBase
  # A MOB family keeps large values in files of their own, and its cells name those files.
  class MobFiles
    PAGE_ROWS = 100_000
    CACHING = 1000
    # The value of such a cell is the length of the real value, and then the name of the file.
    LENGTH_BYTES = 4
    OLD_COMPACTOR = 'org.apache.hadoop.hbase.mob.compactions.PartitionedMobCompactor'

    def self.folder(cluster, table)
      HadoopFs::Path.new(cluster.root_dir, "mobdir/data/#{table.getNamespaceAsString}/#{table.getQualifierAsString}")
    end

    # Up to 2.4 a MOB compaction bulk-loads cells that name its new files, and no value changes (HB150). A file that cannot
    # be read any more counts as a real bulk load.
    def self.compaction?(cluster, table, paths)
      return false unless TemporalHBase.java_class?(OLD_COMPACTOR)
      root = Root.new(cluster, nil)
      name = HB::TableName.valueOf(table)
      folder = "archive/data/#{name.getNamespaceAsString}/#{name.getQualifierAsString}"
      paths.all? { |path| begins_with_reference?(root, StoreFile.link(root, "#{folder}/#{path}")) }
    rescue Java::JavaIo::IOException, Java::JavaLang::RuntimeException
      false
    end

    def self.begins_with_reference?(root, link)
      reader = Java::OrgApacheHadoopHbaseIoHfile::HFile.createReader(root.files, link.getAvailablePath(root.files), root.conf)
      scanner = reader.getScanner(false, false)
      scanner.seekTo && Java::OrgApacheHadoopHbaseMob::MobUtils.isMobReferenceCell(scanner.getCell)
    ensure
      scanner.close if scanner
      reader.close if reader
    end

    def initialize(cluster)
      @cluster = cluster
    end

    # One page of one family of one region. It ends at the first row that names a file which the region has not written
    # into the table's own folder, since HBase keeps no other (HB148). With `seeksMarker` it ends at the first delete marker
    # instead: the scan returns only those that a compaction has tagged as a reference (HB166).
    def find_borrowed_mob_cell(request)
      among = request['among']
      owned = Hash.new { |known, name| known[name] = (among && !among.include?(name)) || own?(request, name) }
      rows = 0
      each_row(request) do |result|
        row = Hex.encode(result.getRow)
        markers, values = result.rawCells.partition { |cell| HB::CellUtil.isDelete(cell) }
        is_found = request['seeksMarker'] ? !markers.empty? : !values.all? { |cell| owned[file_of(cell)] }
        return { 'isBorrowed' => true, 'nextRow' => row } if is_found
        return { 'isBorrowed' => false, 'nextRow' => row } if (rows += 1) > PAGE_ROWS && row != request.fetch('startRow')
        request.stop_if_cancelled if (rows % CACHING).zero?
      end
      { 'isBorrowed' => false }
    end

    # Only a major compaction that a user asks for writes the values again (HB149). One that is running is left to end.
    def compact_family(request)
      region, family = %w[region family].map { |name| Descriptors.bytes(request.fetch(name)) }
      @cluster.admin do |admin|
        busy = admin.getCompactionStateForRegion(region).to_s != 'NONE'
        request.change { admin.majorCompactRegion(region, family) } unless busy
        busy
      end
    end

    def remove_mob_links(request)
      pattern = HadoopFs::Path.new(MobFiles.folder(@cluster, request.table), '*/*/*=*')
      files = pattern.getFileSystem(@cluster.conf)
      links = files.globStatus(pattern).to_a.select { |status| status.isFile && status.getLen.zero? }
      links.reject! { |link| Java::OrgApacheHadoopHbaseIo::HFileLink.isHFileLink(link.getPath) }
      request.change { @cluster.fan_out.map(links) { |link| files.delete(link.getPath, false) } }
      true
    rescue Java::OrgApacheHadoopSecurity::AccessControlException
      false
    end

    private

    def each_row(request)
      scan = Digests.scan_of(request.fetch('startRow'), request.fetch('stopRow'))
      scan.addFamily(Descriptors.bytes(request.fetch('family')))
      scan.setRaw(true).setCaching(CACHING).setAllowPartialResults(true)
      %w[hbase.mob.scan.raw hbase.mob.scan.ref.only].each { |name| scan.setAttribute(name, [1].to_java(:byte)) }
      @cluster.table(request.table) do |table|
        scanner = table.getScanner(scan)
        begin
          while (result = scanner.next)
            yield result
          end
        ensure
          scanner.close
        end
      end
    end

    def file_of(cell)
      HBUtil::Bytes.toString(cell.getValueArray, cell.getValueOffset + LENGTH_BYTES, cell.getValueLength - LENGTH_BYTES)
    end

    def own?(request, name)
      return false unless name.split('_').last == request.fetch('region')
      region = Java::OrgApacheHadoopHbaseMob::MobUtils.getMobRegionInfo(request.table).getEncodedName
      path = HadoopFs::Path.new(MobFiles.folder(@cluster, request.table), "#{region}/#{request.fetch('family')}/#{name}")
      path.getFileSystem(@cluster.conf).exists(path)
    end
  end
end
