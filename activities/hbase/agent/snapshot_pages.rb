module TemporalHBase
  # The files that a manifest names, page by page: a table may have 25,000.
  #
  # `look` says what is asked of the file system: `none`; `lengths` wherever HBase would find the files; `blocks` for whether a
  # DataNode has each block as well; or `archive` for all that and their times, in the folder into which exports write.
  class SnapshotPages
    # One listing of their folder is cheaper than so many looks at single files.
    LISTED_FROM = 3

    def initialize(cluster)
      @cluster = cluster
    end

    def list_snapshot_files(request)
      root = Root.new(@cluster, request['rootUri'])
      name = request.fetch('name')
      # An export that was cut off may leave a folder without its first file.
      return nil if request['needsInfo'] && !root.exists?(HadoopFs::Path.new(root.snapshots, "#{name}/#{Manifest::INFO}"))
      manifest = Manifest.find(root, name, request['temporary'] == true)
      return nil if manifest.nil?
      entries, next_region = manifest.store_files(request.fetch('fromRegion'), request.fetch('limit'))
      searched = request['archiveOf'] ? Root.new(@cluster, request['archiveOf']) : root
      { 'files' => describe_all(request, searched, entries), 'nextRegion' => next_region }
    end

    private

    def describe_all(request, root, entries)
      return entries.map { |entry| entry.describe(nil).merge('missing' => false) } if request['look'] == 'none'
      folders = entries.group_by { |entry| File.dirname(entry.archive_path) }.values
      @cluster.bulk_fan_out.map(folders) do |neighbours|
        request.stop_if_cancelled
        listed = list_likely(request, root, neighbours)
        neighbours.map { |entry| describe(request, root, entry, listed[File.basename(entry.archive_path)]) }
      end.flatten(1)
    end

    def list_likely(request, root, entries)
      Hash[read_likely(request, root, entries).map { |status| [status.getPath.getName, status] }]
    end

    def read_likely(request, root, entries)
      folder = entries.first.likely_path(root).getParent
      return list_with_blocks(root, folder) if blocks?(request, root)
      return root.children(folder) if entries.size >= LISTED_FROM
      entries.map { |entry| Storages.status(root.files, entry.likely_path(root)) }.compact
    end

    def blocks?(request, root)
      %w[archive blocks].include?(request['look']) && !Storages.object_store?(root.files)
    end

    def list_with_blocks(root, folder)
      listed = root.files.listLocatedStatus(folder)
      found = []
      found << listed.next while listed.hasNext
      found
    rescue Java::JavaIo::FileNotFoundException
      []
    end

    def describe(request, root, entry, listed)
      status = listed || (request['look'] == 'archive' ? nil : entry.find_status)
      told = entry.describe(status)
      told['modifiedMs'] = status.getModificationTime if status && request['look'] == 'archive'
      told['lost'] = true if status && blocks?(request, root) && lost?(root, status)
      told
    end

    # No server has one of its blocks, though its length is still right.
    def lost?(root, status)
      return false if status.getLen == 0
      blocks = status.respond_to?(:getBlockLocations) ? status.getBlockLocations : nil
      (blocks || root.files.getFileBlockLocations(status, 0, status.getLen)).any? { |block| block.getHosts.length == 0 }
    rescue Java::JavaIo::FileNotFoundException
      false
    end
  end
end
