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

    # nil for a folder that does not exist. In a bucket, owner and mode are made up.
    def read_folder_rights(request)
      path, files = resolve(request)
      return bucket_rights(files, path) if Storages.object_store?(files)
      status = files.getFileStatus(path)
      mode = status.getPermission.toShort
      { 'posix' => { 'owner' => status.getOwner, 'group' => status.getGroup, 'mode' => mode.to_s(8) },
        'isOpenToAll' => mode & 1 == 1 && reachable?(files, path.getParent) }
    rescue Java::JavaIo::FileNotFoundException
      nil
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

    def bucket_rights(files, path)
      open = PublicBucket.new(files).open?(path)
      open.nil? ? nil : { 'isOpenToAll' => open }
    end

    def reachable?(files, folder)
      folder.nil? || (files.getFileStatus(folder).getPermission.toShort & 1 == 1 && reachable?(files, folder.getParent))
    end

    def open_below(files, path, is_folder = true)
      return files.isFileClosed(path) ? [] : [path.to_s] unless is_folder
      files.listStatus(path).map { |status| open_below(files, status.getPath, status.isDirectory) }.flatten
    rescue Java::JavaIo::FileNotFoundException
      []
    end
  end
end
