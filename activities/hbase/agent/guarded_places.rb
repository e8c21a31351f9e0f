module TemporalHBase
  # What no verb moves or removes as files.
  class GuardedPlaces
    ROOT_MARKS = %w[hbase.id hbase.version]
    UNMARKED_MS = 10_000
    OWN_FOLDER = '.temporal-hbase'

    def initialize(cluster)
      @cluster = cluster
      @unmarked = java.util.concurrent.ConcurrentHashMap.new
    end

    # Restored regions link into `archive/` of a root, so nothing below any HBase root is a file to remove (H21).
    def refuse(path, files)
      return if in_own_folder?(path)
      known_roots.each do |root|
        protect(path, root) if inside?(path, root) || inside?(root, path)
      end
      protect(path, path) if path.isRoot || path == files.getHomeDirectory
      folder = path
      until folder.nil?
        protect(path, folder) if marked?(folder, files)
        folder = folder.getParent
      end
    end

    private

    # On Amazon EMR the root directory is the home of the user `hbase`, and so holds the default folder of run records (HB142).
    def in_own_folder?(path)
      own = HadoopFs::Path.new(@cluster.root_dir, OWN_FOLDER)
      path != own && inside?(path, own)
    end

    # Object stores take several requests for each look, and an expiry moves thousands of files of the same folders.
    def marked?(folder, files)
      now = TemporalHBase.monotonic_ms
      seen = @unmarked.get(folder)
      return false if seen && now - seen < UNMARKED_MS
      return true if ROOT_MARKS.any? { |mark| exists?(files, HadoopFs::Path.new(folder, mark)) }
      @unmarked.clear if @unmarked.size > 10_000
      @unmarked.put(folder, now)
      false
    end

    # HDFS does not say to everyone that nothing is below a file: it fails unless a superuser asks (HB114).
    def exists?(files, path)
      files.exists(path)
    rescue Java::JavaIo::IOException => e
      raise unless e.message.to_s.index('(is not a directory)')
      false
    end

    def known_roots
      [@cluster.root_dir, @cluster.wal_root].uniq
    end

    def inside?(path, folder)
      path == folder || path.toString.index(folder.toString.chomp('/') + '/') == 0
    end

    def protect(path, reason)
      raise Refusal.new('protected-path', "#{path} is left alone: #{reason} is an HBase root or holds one, or a home folder")
    end
  end
end
