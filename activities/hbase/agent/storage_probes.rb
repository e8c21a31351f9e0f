module TemporalHBase
  # Tries a family's way of storing files with a small file of our own. A region server aborts if its flush fails (HB278).
  class StorageProbes
    BLOCK_BYTES = 1024 * 1024

    def initialize(cluster)
      @cluster = cluster
    end

    # Answers nil if the file was written. HBase ignores these settings on other file systems than HDFS.
    def probe_storage(request)
      files = find_hdfs
      return nil unless files
      request.change { in_own_folder(files) { |folder| try_write(files, folder, request) } }
    rescue Java::JavaIo::IOException, Java::JavaLang::IllegalArgumentException => e
      { 'why' => first_line(e), 'isTried' => false }
    end

    private

    def find_hdfs
      root = @cluster.root_dir
      files = root.getFileSystem(@cluster.conf)
      files = files.resolvePath(root).getFileSystem(@cluster.conf) if files.getUri.getScheme == 'viewfs'
      files.getUri.getScheme == 'hdfs' ? files : nil
    end

    # The gateway's user may have no right in HBase's root.
    def in_own_folder(files)
      parent = files.exists(files.getHomeDirectory) ? files.getHomeDirectory : HadoopFs::Path.new('/tmp')
      parent = parent.getParent unless files.exists(parent)
      folder = HadoopFs::Path.new(parent, ".temporal-hbase-probe-#{java.util.UUID.randomUUID}")
      files.mkdirs(folder)
      begin
        yield folder
      ensure
        files.delete(folder, true)
      end
    end

    # The first write shows that it is the setting, and nothing else, which makes the second one fail.
    def try_write(files, folder, need)
      write(files, HadoopFs::Path.new(folder, 'plain'), nil)
      files.setStoragePolicy(folder, need['policy']) if need['policy']
      code_by(files, folder, need['erasureCoding']) if need['erasureCoding']
      path = HadoopFs::Path.new(folder, 'probe')
      begin
        write(files, path, need['replicas'])
        nil
      rescue Java::JavaIo::IOException => e
        { 'why' => first_line(e).gsub(path.toUri.getPath, 'of the probe'), 'isTried' => true }
      end
    end

    def code_by(files, folder, policy)
      raise Java::JavaIo::IOException.new('the Hadoop of the gateway has no erasure coding') unless files.respond_to?(:setErasureCodingPolicy)
      files.setErasureCodingPolicy(folder, policy)
    end

    def write(files, path, replicas)
      out = files.create(path, false, 4096, replicas || files.getDefaultReplication(path), BLOCK_BYTES)
      out.write('probe'.to_java_bytes)
    ensure
      out.close if out
    end

    def first_line(error)
      ErrorReport.clip(error.message.to_s.split("\n").first.to_s)
    end
  end
end
