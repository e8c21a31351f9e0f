module TemporalHBase
  # Verbs over manifests and the files they name, below this cluster's root or any other.
  class SnapshotFiles
    # What S3, Azure and the client of OSS say of an archived object.
    ARCHIVED = /InvalidObjectState|storage class|BlobArchived|archived blob|Null IO stream/

    def initialize(cluster)
      @cluster = cluster
    end

    def describe_snapshot(request)
      manifest = find(request)
      manifest && describe(manifest)
    end

    # The files of a backup root that HBase's own tools write into it: millions, so they come in pages.
    def list_root(request)
      root = Root.new(@cluster, request.fetch('rootUri'))
      found = []
      walk(root, root.archive, (request['after'] || '').split('/').drop(1), found, request)
      { 'files' => found, 'last' => found.size >= request.fetch('limit') ? found.last['path'] : nil }
    end

    # A root has one for each table of each backup.
    def list_manifests(request)
      root = Root.new(@cluster, request.fetch('rootUri'))
      is_temporary = request['temporary'] == true
      after = request['after'] || ''
      folders = root.children(is_temporary ? root.unfinished : root.snapshots)
      later = folders.select { |status| status.getPath.getName > after && status.getPath.getName != '.tmp' }
      page = later.sort_by { |status| status.getPath.getName }.first(request.fetch('limit'))
      @cluster.bulk_fan_out.map(page) do |status|
        request.stop_if_cancelled
        { 'name' => status.getPath.getName, 'temporary' => is_temporary, 'modifiedMs' => status.getModificationTime,
          'complete' => status.isDirectory && Manifest.complete?(root, status.getPath) }
      end
    end

    def digest_files(request)
      OwnClasses.load
      root = Root.new(@cluster, nil)
      request.fetch('paths').map do |path|
        link = StoreFile.link(root, path)
        bytes, sha256 = Java::Temporalhbase::LinkedFile.digest(link, root.files) { request.stop_if_cancelled }.split(' ')
        { 'path' => path, 'bytes' => bytes.to_i, 'sha256' => sha256 == '-' ? nil : sha256 }
      end
    end

    # Answers the bytes that were copied.
    def copy_store_file(request)
      OwnClasses.load
      from = Root.new(@cluster, request.fetch('fromRoot'))
      link = StoreFile.link(from, request.fetch('path'))
      to = HadoopFs::Path.new(request.fetch('toRoot'), request.fetch('path'))
      copy = Java::Temporalhbase::StoreFileCopy.new(from.conf, request['owner'], request.fetch('bandwidthMb')) { request.stop_if_cancelled }
      request.change { copy.make(link, to) }
    end

    def run_copier(request)
      OwnClasses.load
      route = java.util.HashMap.new(request.fetch('route'))
      copier = Java::TemporalhbaseCopier::Copier.new(@cluster.conf, route) { request.stop_if_cancelled }
      request.change { copier.run(request.fetch('files')) }
    end

    # An object in an archive class shows its length, and refuses to be read (HB164).
    def find_unreadable(request)
      root = Root.new(@cluster, request.fetch('rootUri'))
      @cluster.fan_out.map(StorageClasses.new(root).doubtful(request.fetch('paths'), request)) do |path|
        request.stop_if_cancelled
        why = refusal_to_read(root.files, HadoopFs::Path.new(root.path, path))
        why && { 'path' => path, 'why' => why }
      end.compact
    end

    private

    def refusal_to_read(files, path)
      stream = files.open(path)
      # Otherwise S3 is asked for the whole file.
      stream.setReadahead(java.lang.Long.new(0)) if files.getUri.getScheme == 's3a'
      stream.read(0, Java::byte[1].new, 0, 1)
      nil
    rescue Java::JavaIo::IOException => e
      told = ([e] + ErrorReport.chain(e)).map { |cause| cause.message.to_s }.find { |text| text =~ ARCHIVED }
      told ? ErrorReport.clip(told) : raise
    ensure
      stream.close if stream
    end

    def find(request)
      Manifest.find(Root.new(@cluster, request['rootUri']), request.fetch('name'), request['temporary'] == true)
    end

    def describe(manifest)
      descriptor = HoldDescriptors.without(manifest.descriptor)
      told = manifest.description
      { 'name' => told.getName, 'table' => manifest.table.getNameAsString, 'createdAtMs' => told.getCreationTime,
        'ttlSeconds' => told.respond_to?(:getTtl) ? told.getTtl : 0,
        'readOnly' => descriptor.isReadOnly, 'durability' => descriptor.getDurability.to_s,
        'families' => descriptor.getColumnFamilies.map { |f| Descriptors.family(f) },
        'coprocessors' => Descriptors.coprocessors(descriptor), 'attributes' => Descriptors.attributes(descriptor),
        'regions' => manifest.regions.map { |info| region(info) }.sort_by { |r| r['startKey'] } }
    end

    def region(info)
      { 'encodedName' => info.getEncodedName, 'startKey' => Hex.encode(info.getStartKey),
        'endKey' => Hex.encode(info.getEndKey) }
    end

    # Below archive/data/<namespace>/<table>. S3 and its likes list a thousand files there with one request, which the walk would
    # take for each family of each region. Azure's clients walk by themselves.
    def table_of_store?(root, folder)
      Storages.appears_whole?(root.files) && root.relative(folder).split('/').size == 4
    end

    def list_below(root, folder, after, found, request)
      place = root.relative(folder).split('/') + after
      files = root.files.listFiles(folder, true)
      listed = []
      while files.hasNext
        request.stop_if_cancelled if listed.size % 1000 == 0
        status = files.next
        listed << [root.relative(status.getPath).split('/'), status]
      end
      later = listed.select { |names, _| (names <=> place) > 0 }.sort_by { |names, _| names }
      later.first(request.fetch('limit') - found.size).each { |_, status| found << entry(root, status) }
    rescue Java::JavaIo::FileNotFoundException => e
      Storages.require_absent(root.files, folder, e)
    end

    def entry(root, status)
      { 'path' => root.relative(status.getPath), 'bytes' => status.getLen, 'modifiedMs' => status.getModificationTime }
    end

    # In the order of names, folder by folder, from the one that follows `after`.
    def walk(root, folder, after, found, request)
      request.stop_if_cancelled
      return list_below(root, folder, after, found, request) if table_of_store?(root, folder)
      root.children(folder).sort_by { |status| status.getPath.getName }.each do |status|
        return if found.size == request.fetch('limit')
        name = status.getPath.getName
        next if after.any? && name < after.first
        is_reached = name == after.first
        if status.isDirectory
          walk(root, status.getPath, is_reached ? after.drop(1) : [], found, request)
        elsif !is_reached
          found << entry(root, status)
        end
      end
    end
  end
end
