module TemporalHBase
  # What only HDFS can do.
  class Hdfs
    def initialize(cluster)
      @cluster = cluster
    end

    def list_open_files(request)
      path, files = resolve(request)
      files.respond_to?(:isFileClosed) ? open_below(files, path) : []
    end

    def create_folder_snapshot(request)
      path, files = resolve(request)
      request.change { files.createSnapshot(path, request.fetch('name')) }
      nil
    end

    def delete_folder_snapshot(request)
      path, files = resolve(request)
      request.change { files.deleteSnapshot(path, request.fetch('name')) }
      nil
    end

    private

    def resolve(request)
      path = HadoopFs::Path.new(request.fetch('folder'))
      [path, path.getFileSystem(@cluster.conf)]
    end

    def open_below(files, path, is_folder = true)
      return files.isFileClosed(path) ? [] : [path.to_s] unless is_folder
      files.listStatus(path).map { |status| open_below(files, status.getPath, status.isDirectory) }.flatten
    rescue Java::JavaIo::FileNotFoundException
      []
    end
  end
end
