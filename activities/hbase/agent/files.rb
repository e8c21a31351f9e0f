module TemporalHBase
  # Small files on the cluster's default file system, or on the one a full URI names.
  class Files
    READ_LIMIT = 16 * 1024 * 1024
    # The smallest block that HDFS accepts by default.
    SMALL_BLOCK_BYTES = 1024 * 1024

    def initialize(cluster)
      @cluster = cluster
      @contexts = java.util.concurrent.ConcurrentHashMap.new
      @storages = Storages.new(cluster)
      @guarded = GuardedPlaces.new(cluster)
    end

    def create_file(request)
      request.change do
        create_private_parent(request.fetch('path')) if request['isPrivate']
        create(request.fetch('path'), request.fetch('content'), request['within'])
      end
    end

    def read_file(request)
      read(request.fetch('path'))
    end

    def hash_file(request)
      digest(request.fetch('path'))
    end

    def self.sha256(bytes)
      Hex.encode(java.security.MessageDigest.getInstance('SHA-256').digest(bytes))
    end

    def list_files(request)
      path, files = resolve(request.fetch('path'))
      Storages.children(files, path).map { |status| Files.entry(status) }
    end

    def self.entry(status)
      { 'name' => status.getPath.getName, 'directory' => status.isDirectory, 'bytes' => status.getLen,
        'modifiedMs' => status.getModificationTime }
    end

    # Each subfolder with a stamp that changes with the names in it. On HDFS that is its time (HB167), which saves a request for
    # each of them. A bucket lists all names together.
    def list_subfolders(request)
      path, files = resolve(request.fetch('path'))
      return list_folder_times(files, path) if files.getUri.getScheme == 'hdfs'
      found = Storages.appears_whole?(files) ? list_below(files, path) : list_each(files, path)
      found.group_by(&:first).map { |folder, pairs| { 'name' => folder, 'stamp' => pairs.map(&:last).sort.join(' ') } }
    end

    def measure_files(request)
      path, files = resolve(request.fetch('path'))
      sizes(files, path)
    end

    # Quick, however much is stored.
    def read_free_bytes(request)
      _path, files = resolve(request.fetch('path'))
      Files.space(files.getStatus.getRemaining)
    end

    # nil without an end: `FileSystem.getStatus` answers the largest number there is unless a file system knows better.
    def self.space(bytes)
      bytes < 0 || bytes == java.lang.Long::MAX_VALUE ? nil : bytes
    end

    def remove_file(request)
      path, files = writable(request.fetch('path'))
      return false unless Storages.exists?(files, path)
      removed = request.change { files.delete(path, request['recursive'] == true) }
      raise Java::JavaIo::IOException.new("#{path} could not be removed") unless removed || !Storages.exists?(files, path)
      removed
    end

    def remove_in_bulk(request)
      names = request.fetch('paths')
      _first, files = resolve(names.first)
      return false unless files.respond_to?(:createBulkDelete)
      paths = names.map { |name| resolve(name).first }
      @cluster.fan_out.map(paths.map { |path| path.getParent.toString }.uniq) { |folder| writable(folder) }
      bulk = files.createBulkDelete(files.makeQualified(HadoopFs::Path.new('/')))
      return false if bulk.pageSize < paths.size
      refused = request.change { bulk.bulkDelete(java.util.ArrayList.new(paths)) }
      refused.to_a.empty?
    ensure
      bulk.close if bulk
    end

    # Never overwrites, and never moves into a folder that stands at the new name, as `FileSystem.rename` would.
    def move_file(request)
      from, files = writable(request.fetch('from'))
      to, others = writable(request.fetch('to'))
      raise Refusal.new('bad-request', "#{from} and #{to} are on two file systems") unless files.getUri == others.getUri
      return false unless Storages.exists?(files, from)
      request.change do
        files.mkdirs(to.getParent)
        rename(request, files, from, to)
      end
    end

    def read_encryption_zone(request)
      path, files = resolve(request.fetch('path'))
      path = path.getParent until Storages.exists?(files, path)
      Files.encryption_zone(files, path)
    end

    # nil outside of one.
    def self.encryption_zone(files, path)
      zone = files.getEZForPath(path) if files.respond_to?(:getEZForPath)
      zone && zone.getPath
    end

    # Writes, renames and deletes a file of its own in the folder, or in its nearest ancestor that exists. With an owner,
    # it is given away before. Object stores need no folder for it, and may allow nothing beside this one.
    def probe_write(request)
      path, files = resolve(request.fetch('folder'))
      missing = missing_folders(files, path)
      path = missing.last.getParent unless missing.empty? || Storages.object_store?(files)
      probe = HadoopFs::Path.new(path, '.temporal-hbase-probe-' + unique)
      renamed = probe.suffix('-renamed')
      request.change do
        begin
          create_new(files, probe, 'probe')
          raise Java::JavaIo::IOException.new("cannot rename below #{path}") unless rename(request, files, probe, renamed)
          files.setOwner(renamed, request['owner'], nil) if request['owner']
        ensure
          [probe, renamed].each { |file| files.delete(file, false) }
          missing.each { |folder| remove_empty(files, folder) } if Storages.object_store?(files)
        end
      end
      nil
    end

    # Create-if-absent: a reader sees nothing or the whole content. A rename never overwrites on HDFS and Azure, and a hard link
    # never on a local or mounted file system, where a rename would; on the other object stores the file is created at its
    # final name, and appears when it is closed.
    def create(name, content, within = nil)
      path, files = resolve(name)
      return false if Storages.exists?(files, path)
      raise Refusal.new('not-found', "#{within} is gone, so #{path} is not created") unless within.nil? || exists?(within)
      # Each folder would cost an object store several requests.
      files.mkdirs(path.getParent) unless Storages.object_store?(files)
      create_within_quota(files, path, content)
    end

    # For a text that is too large for the memory. The block writes it, and answers the rest of the file's name, or nil for no file.
    def publish_private(name)
      path, files = writable(name)
      create_private_parent(name)
      draft = HadoopFs::Path.new(path.getParent, '.' + path.getName + '.' + unique)
      out = java.io.BufferedWriter.new(java.io.OutputStreamWriter.new(files.create(draft, false), 'UTF-8'))
      begin
        ending = yield out
      ensure
        out.close
      end
      return if ending.nil? || files.rename(draft, path.suffix(ending)) || Storages.exists?(files, path.suffix(ending))
      raise Java::JavaIo::IOException.new("cannot rename #{draft} to #{path.suffix(ending)}")
    ensure
      files.delete(draft, false) if draft
    end

    # nil only when the file is provably absent.
    def read(name)
      buffer = read_into_buffer(name)
      buffer && buffer.toString('UTF-8')
    end

    def digest(name)
      buffer = read_into_buffer(name)
      buffer && Files.sha256(buffer.toByteArray)
    end

    # HDFS does this in one step, so the name is never missing.
    def replace(files, from, to)
      kinds = HadoopFs::Options::Rename
      context(files).rename(from, to, [kinds::OVERWRITE].to_java(kinds))
    end

    # A place that is not HBase's own.
    def writable(name)
      path, files = resolve(name)
      @guarded.refuse(path, files)
      [path, files]
    end

    # False when somebody else has moved it meanwhile.
    def rename(request, files, from, to)
      return rename_in_store(request, files, from, to) if Storages.object_store?(files)
      kinds = HadoopFs::Options::Rename
      context(files).rename(from, to, [kinds::NONE].to_java(kinds))
      true
    rescue Java::JavaIo::FileNotFoundException
      raise if Storages.exists?(files, from)
      false
    end

    # The mark decides between cut-over and unfence; a fence that comes after it would stop writers for good.
    def refuse_when_marked(name)
      return if name.nil?
      path, files = resolve(name)
      raise Refusal.new('marked', "the mark #{name} exists, so the fence is not applied") if Storages.exists?(files, path)
    end

    def resolve(name)
      raise Refusal.new('bad-request', "not an absolute path: #{name}") unless name =~ %r{\A([a-z][a-z0-9+.-]*:(//[^/]*)?)?/}
      path = HadoopFs::Path.new(name)
      files = @storages.open(path)
      [files.makeQualified(path), files]
    end

    private

    def exists?(name)
      path, files = resolve(name)
      Storages.exists?(files, path)
    end

    def list_folder_times(files, path)
      folders = Storages.children(files, path).select { |status| status.isDirectory }
      folders.map { |status| { 'name' => status.getPath.getName, 'stamp' => status.getModificationTime.to_s } }
    end

    def list_below(files, path)
      listed = files.listFiles(path, true)
      found = []
      found << listed.next.getPath while listed.hasNext
      found.select { |file| file.depth == path.depth + 2 }.map { |file| [file.getParent.getName, file.getName] }
    rescue Java::JavaIo::FileNotFoundException => e
      Storages.require_absent(files, path, e)
      []
    end

    def list_each(files, path)
      folders = Storages.children(files, path).select { |status| status.isDirectory }.map { |status| status.getPath }
      @cluster.fan_out.map(folders) do |folder|
        Storages.children(files, folder).map { |status| [folder.getName, status.getPath.getName] }
      end.flatten(1)
    end

    # A copy and then a delete, which an attempt that was withdrawn meanwhile must not come to (H27). Few of these file
    # systems have a `FileContext`.
    def rename_in_store(request, files, from, to)
      raise Java::JavaIo::IOException.new("#{to} already exists") if Storages.exists?(files, to)
      moved = @cluster.fan_out.map([to]) do |name|
        request.interruptible { Storages.seen_empty?(files) ? move_whole(request, files, from, name) : files.rename(from, name) }
      end
      return true if moved.first
      raise Java::JavaIo::IOException.new("cannot rename #{from} to #{to}") if Storages.exists?(files, from)
      false
    end

    # Azure's clients move a folder file by file. If that is cut off, neither place has all of it, and a later attempt takes what is
    # at the new place for a part of what is still at the old one. So nothing goes before all of it was copied.
    def move_whole(request, files, from, to)
      return files.rename(from, to) unless files.getFileStatus(from).isDirectory
      return false unless HadoopFs::FileUtil.copy(files, from, files, to, false, @cluster.conf)
      request.stop_if_cancelled
      files.delete(from, true)
    end

    # The deepest one first.
    def missing_folders(files, path)
      missing = []
      until path.nil? || Storages.exists?(files, path)
        missing << path
        path = path.getParent
      end
      missing
    end

    def remove_empty(files, folder)
      files.delete(folder, false)
    rescue Java::JavaIo::IOException
      # Somebody uses it meanwhile.
      nil
    end

    def unique
      java.util.UUID.randomUUID.to_s
    end

    # The bits of the group are the mask of an ACL, by which the user of a second gateway may write there.
    def create_private_parent(name)
      path, files = resolve(name)
      return if Storages.object_store?(files)
      files.mkdirs(path.getParent.getParent)
      files.mkdirs(path.getParent, Java::OrgApacheHadoopFsPermission::FsPermission.new('770'))
    end

    # HDFS reserves a whole block for a file of any size. So a folder that takes no more data still takes records with small
    # blocks, and an expiry can make room there (HB195).
    def create_within_quota(files, path, text)
      create_new(files, path, text)
    rescue Java::JavaIo::IOException => e
      raise unless e.message.to_s.include?('The DiskSpace quota')
      create_by_rename(files, path, text, SMALL_BLOCK_BYTES)
    end

    def create_new(files, path, text)
      return create_by_link(path, text) if files.getUri.getScheme == 'file'
      Storages.appears_whole?(files) ? create_directly(files, path, text) : create_by_rename(files, path, text)
    end

    def create_by_rename(files, path, text, block_bytes = nil)
      draft = HadoopFs::Path.new(path.getParent, '.' + path.getName + '.' + unique)
      write(files, draft, text, block_bytes)
      return true if files.rename(draft, path)
      raise Java::JavaIo::IOException.new("cannot rename #{draft} to #{path}") unless Storages.exists?(files, path)
      false
    ensure
      files.delete(draft, false) if draft
    end

    # Without Hadoop's checksum file beside it: two files cannot appear at once.
    def create_by_link(path, text)
      target = java.io.File.new(path.toUri.getPath).toPath
      draft = target.resolveSibling('.' + path.getName + '.' + unique)
      write_to_disk(draft, text)
      Java::JavaNioFile::Files.createLink(target, draft)
      true
    rescue Java::JavaNioFile::FileAlreadyExistsException
      false
    rescue Java::JavaLang::UnsupportedOperationException, Java::JavaNioFile::FileSystemException => e
      raise Java::JavaIo::IOException.new("#{path} cannot be created: #{e.message}. A file: root needs hard links.")
    ensure
      Java::JavaNioFile::Files.deleteIfExists(draft) if draft
    end

    def create_directly(files, path, text)
      write(files, path, text)
      true
    rescue Java::OrgApacheHadoopFs::FileAlreadyExistsException
      false
    end

    # Kept, since each has a client of its own.
    def context(files)
      uri = files.getUri
      @contexts.put(uri, HadoopFs::FileContext.getFileContext(uri, @cluster.conf)) unless @contexts.containsKey(uri)
      @contexts.get(uri)
    end

    def write(files, path, text, block_bytes = nil)
      stream = block_bytes ? files.create(path, false, 4096, files.getDefaultReplication(path), block_bytes) : files.create(path, false)
      stream.write(HBUtil::Bytes.toBytes(text))
    ensure
      stream.close if stream
    end

    def write_to_disk(file, text)
      stream = java.io.FileOutputStream.new(file.toFile)
      stream.write(HBUtil::Bytes.toBytes(text))
      stream.getFD.sync
    ensure
      stream.close if stream
    end

    def read_into_buffer(name)
      path, files = resolve(name)
      status = files.getFileStatus(path)
      raise Refusal.new('bad-request', "#{path} is a folder") if status.isDirectory
      raise Refusal.new('bad-request', "#{path} is larger than #{READ_LIMIT} bytes") if status.getLen > READ_LIMIT
      content(files, path)
    rescue Java::JavaIo::FileNotFoundException => e
      Storages.require_absent(files, path, e)
      nil
    rescue Java::JavaIo::IOException
      # Azure says of a file that is deleted meanwhile that a condition is not met.
      raise if files.nil? || !Storages.seen_empty?(files) || Storages.exists?(files, path)
      nil
    end

    def content(files, path)
      stream = files.open(path)
      buffer = java.io.ByteArrayOutputStream.new
      # Not with the size of a buffer: JRuby takes a number there for the count of bytes to copy.
      Java::OrgApacheHadoopIo::IOUtils.copyBytes(stream, buffer, @cluster.conf, false)
      buffer
    ensure
      stream.close if stream
    end

    def sizes(files, path)
      return count(files.listFiles(path, true)) if Storages.object_store?(files)
      summary = files.getContentSummary(path)
      { 'bytes' => summary.getLength, 'files' => summary.getFileCount }
    rescue Java::JavaIo::FileNotFoundException => e
      Storages.require_absent(files, path, e)
      { 'bytes' => 0, 'files' => 0 }
    end

    # A thousand files come with one request there; a summary takes several for each folder.
    def count(listed)
      bytes = []
      bytes << listed.next.getLen while listed.hasNext
      { 'bytes' => bytes.inject(0) { |sum, n| sum + n }, 'files' => bytes.size }
    end
  end
end
