module TemporalHBase
  # Reads a snapshot's files in this process: no region server is asked, and nothing is written below the root. HBase
  # makes links to the files in a scratch folder of ours, and its own region code reads those, with TTL taken off the
  # families, since a copy that is judged later has to be judged by the same cells (H46).
  class SnapshotReadings
    OWNER = 'temporal-hbase-reading.json'
    READY = 'ready'
    # Name of a folder that has only readings. It is deleted with the last one.
    HOLDER = /\.(thb|temporal-hbase)-scratch\z/.freeze

    def self.manifest(root, name)
      Manifest.find(root, name) || raise(Refusal.new('not-found', "there is no snapshot #{name} in #{root.path}"))
    end

    def initialize(cluster, files)
      @cluster = cluster
      @files = files
      @open = java.util.concurrent.ConcurrentHashMap.new
    end

    # May be asked again, also by another process, and after one was cut off in the middle.
    def open_snapshot_reading(request)
      root = Root.new(@cluster, request['rootUri'])
      scratch, files = @files.writable(request.fetch('scratchUri'))
      request.change do
        own(scratch, 'snapshot' => request.fetch('name'), 'rootUri' => root.path.to_s)
        link(root, scratch, files, request.fetch('name')) unless @files.read(child(scratch, READY))
      end
      nil
    end

    def digest_snapshot(request)
      limit = request.fetch('limit')
      digests = Digests.create(request, false)
      reading(request).each_row(request, limit) { |result| digests.addRow(result) }
      Json::Written.new(digests.tellRange(limit))
    end

    def read_snapshot_rows(request)
      page = RowPage.new('the backup', request.fetch('limit'))
      reading(request).each_row(request, request.fetch('limit')) do |result|
        page.add(result)
        page.end_row(result)
        true
      end
      page.tell
    end

    # True when there was something of ours to remove.
    def close_snapshot_reading(request)
      scratch, files = @files.writable(request.fetch('scratchUri'))
      known = @open.remove(scratch.to_s)
      known.close if known
      unless files.exists(scratch)
        request.change { sweep(scratch, files) }
        return false
      end
      unless files.exists(HadoopFs::Path.new(scratch, OWNER))
        raise Refusal.new('protected-path', "#{scratch} is not removed: it has no #{OWNER}")
      end
      request.change { files.delete(scratch, true).tap { sweep(scratch, files) } }
    end

    private

    def child(folder, name)
      HadoopFs::Path.new(folder, name).to_s
    end

    def own(scratch, owner)
      text = Json.dump(owner)
      return if @files.create(child(scratch, OWNER), text) || @files.read(child(scratch, OWNER)) == text
      raise Refusal.new('bad-request', "#{scratch} belongs to the reading of another snapshot")
    end

    # Never recursive: a folder that another reading stands in refuses to go.
    def sweep(scratch, files)
      parent = scratch.getParent
      parents = parent.getName =~ HOLDER ? [parent] : [parent, parent.getParent]
      return unless parents.last && parents.last.getName =~ HOLDER
      parents.each { |folder| files.delete(folder, false) }
    rescue Java::JavaIo::IOException
      nil
    end

    # Two processes may do this at once. The folder of the first one is used, the other one is deleted.
    def link(root, scratch, files, name)
      SnapshotReadings.manifest(root, name)
      folder = HadoopFs::Path.new(scratch, 'links-' + java.util.UUID.randomUUID.to_s)
      helper = Java::OrgApacheHadoopHbaseSnapshot::RestoreSnapshotHelper
      helper.copySnapshotForScanner(root.conf, root.files, root.path, folder, name)
      files.delete(folder, true) unless @files.create(child(scratch, READY), folder.getName)
    end

    # What stands ready now: an open one of a scratch folder that was removed and made again is of no use.
    def reading(request)
      scratch, = @files.writable(request.fetch('scratchUri'))
      ready = @files.read(child(scratch, READY))
      raise Refusal.new('not-found', "#{scratch} is not ready to be read") if ready.nil?
      known = @open.get(scratch.to_s)
      return known if known && known.folder.getName == ready
      known.close if known
      owner = Json.parse(@files.read(child(scratch, OWNER)))
      root = Root.new(@cluster, owner['rootUri'])
      made = SnapshotReading.new(root, owner['snapshot'], HadoopFs::Path.new(scratch, ready))
      @open.put(scratch.to_s, made)
      made
    end
  end

  # One restored snapshot and the scanners that stand in the middle of it, each waiting for its next page.
  class SnapshotReading
    MAX_WAITING = 8

    attr_reader :folder

    def initialize(root, name, folder)
      @root = root
      @name = name
      @folder = folder
      manifest = SnapshotReadings.manifest(root, name)
      @descriptor = Descriptors.without_ttl(manifest.descriptor)
      @regions = manifest.regions.sort_by { |info| Hex.encode(info.getStartKey) }
      @waiting = {}
      @lock = Mutex.new
      quieten(root.conf)
      @files = checking(root)
    end

    # Yields rows until the block has answered true for `limit` of them.
    def each_row(request, limit, &block)
      refused = hfile.getChecksumFailuresCount
      read(request, limit, &block)
      return if hfile.getChecksumFailuresCount == refused
      damaged('blocks do not have the checksums that HBase wrote with them')
    rescue Java::JavaLang::Exception => e
      raise unless Manifest.damage?(e)
      damaged(ErrorReport.clip(e.message))
    end

    def close
      @lock.synchronize do
        @waiting.values.each { |rows| rows.close }
        @waiting.clear
      end
      # A local one is that of the whole process.
      @files.getNoChecksumFs.close unless @root.files.getUri.getScheme == 'file'
    end

    def regions_between(first, stop)
      @regions.select do |info|
        start = Hex.encode(info.getStartKey)
        finish = Hex.encode(info.getEndKey)
        (stop.empty? || start < stop) && (finish.empty? || first < finish)
      end
    end

    def scanner(info, scan)
      HBClient::ClientSideRegionScanner.new(@root.conf, @files, @folder, @descriptor, info, scan, nil)
    end

    private

    def hfile
      Java::OrgApacheHadoopHbaseIoHfile::HFile
    end

    def damaged(why)
      raise Refusal.new('damaged', "the files of #{@name} in #{@root.path}: #{why}")
    end

    def read(request, limit, &block)
      place = [request['startRow'] || '', request['stopRow'] || '', request['ignoreBeforeMs'] || {}, request['families'] || []]
      rows = @lock.synchronize { @waiting.delete(place) } || RowsOfRegions.new(self, *place)
      last = rows.read(request, limit, &block)
      rows = keep([Hex.encode(last.getRow) + '00'] + place.drop(1), rows) if last
    ensure
      rows.close if rows
    end

    # The one that has waited longest makes room, and is opened again if it is wanted after all.
    def keep(place, rows)
      @lock.synchronize do
        left = [@waiting.delete(place)]
        left << @waiting.delete(@waiting.keys.first) if @waiting.size >= MAX_WAITING
        @waiting[place] = rows
        left.compact.each { |other| other.close }
      end
      nil
    end

    # HDFS heals what one replica has lost; what HBase's own checksums still refuse was damaged before it came there, e.g.
    # while an export that compares lengths copied it (H43).
    def checking(root)
      root.conf.set('fs.defaultFS', root.files.getUri.to_s)
      root.conf.setBoolean('dfs.client.read.shortcircuit', false)
      files = Java::OrgApacheHadoopHbaseFs::HFileSystem.new(root.conf, true)
      files.getNoChecksumFs.setVerifyChecksum(true)
      files
    end

    # Each opened region would otherwise have caches of a server's size.
    def quieten(conf)
      conf.unset('hbase.bucketcache.ioengine')
      conf.setFloat('hfile.block.cache.size', 0.05)
      conf.setInt('hbase.mob.file.cache.size', 0)
    end
  end

  # Rows of a range, region by region, with one region open at a time. On a thread of its own, since HBase wants a
  # scanner closed by the thread that opened it, and pages come on any.
  class RowsOfRegions
    LOOK_ROWS = 1000

    def initialize(reading, first, stop, from_ms_by_family, families)
      @reading = reading
      @regions = reading.regions_between(first, stop)
      @range = [first, stop]
      @from_ms_by_family = from_ms_by_family
      @families = families
      @thread = Pool.new(1)
    end

    # Yields rows until the block has answered true for `limit` of them, or throws :full. The last one, if there may be more.
    def read(request, limit)
      on_thread do
        seen = counted = 0
        last = nil
        catch(:full) do
          while counted < limit && (last = next_row)
            counted += 1 if yield last
            seen += 1
            request.stop_if_cancelled if seen % LOOK_ROWS == 0
          end
        end
        last
      end
    end

    def close
      on_thread { close_scanner }
    ensure
      @thread.close
    end

    private

    def on_thread(&block)
      @thread.map([nil]) { block.call }.first
    end

    def next_row
      loop do
        return nil if @scanner.nil? && !open
        result = @scanner.next
        return result if result && !result.isEmpty
        close_scanner
      end
    end

    def close_scanner
      return if @scanner.nil?
      cache = block_cache
      @scanner.close
      @scanner = nil
    ensure
      cache.shutdown if cache
    end

    # HBase 2.4 gives each scanner a cache with two threads, and leaves them running when the scanner is closed.
    def block_cache
      field = @scanner.getClass.getDeclaredField('region')
      field.setAccessible(true)
      region = field.get(@scanner)
      region.respond_to?(:getBlockCache) ? region.getBlockCache : nil
    end

    def open
      info = @regions.shift
      return false if info.nil?
      scan = Digests.scan_of(@range[0], @range[1], @families)
      @from_ms_by_family.each do |family, from_ms|
        latest = java.lang.Long::MAX_VALUE
        scan.setColumnFamilyTimeRange(Descriptors.bytes(family), from_ms == Digests::WHOLE_FAMILY ? latest : from_ms, latest)
      end
      @scanner = @reading.scanner(info, scan)
      true
    end
  end
end
