module TemporalHBase
  # Changes the descriptor in a snapshot that a run has imported. A clone opens at once, and its first compaction deletes
  # what the TTL of that descriptor has expired, before any alter could reach it (HB127).
  class SnapshotSchemas
    OWN_PREFIX = 'thb_'

    def initialize(cluster)
      @cluster = cluster
    end

    def alter_snapshot(request)
      name = request.fetch('name')
      raise Refusal.new('protected-path', "#{name} is left alone: it is not a snapshot of a run") unless name.index(OWN_PREFIX) == 0
      root = Root.new(@cluster, nil)
      manifest = Manifest.find(root, name) || raise(Refusal.new('not-found', "snapshot #{name} does not exist"))
      descriptor = @cluster.admin { |admin| Descriptors.of(admin).changed(manifest.descriptor, request.fetch('change')) }
      path = HadoopFs::Path.new(HadoopFs::Path.new(root.snapshots, name), Manifest::DATA)
      content = read_data(root, path).toBuilder.setTableSchema(to_schema(descriptor)).build.toByteArray
      request.change { replace(root, path, content) }
      nil
    end

    private

    def modern?
      TemporalHBase.java_class?('org.apache.hadoop.hbase.shaded.protobuf.ProtobufUtil')
    end

    def to_schema(descriptor)
      modern? ? Java::OrgApacheHadoopHbaseShadedProtobuf::ProtobufUtil.toTableSchema(descriptor) : descriptor.convert
    end

    def read_data(root, path)
      protocol = modern? ? Java::OrgApacheHadoopHbaseShadedProtobufGenerated : Java::OrgApacheHadoopHbaseProtobufGenerated
      bytes = Java::byte[root.files.getFileStatus(path).getLen].new
      stream = root.files.open(path)
      stream.readFully(0, bytes)
      protocol::SnapshotProtos::SnapshotDataManifest.parseFrom(bytes)
    ensure
      stream.close if stream
    end

    # The master's cleaner keeps the files that the manifest names, so the manifest must never be absent or half written.
    def replace(root, path, content)
      return write(root.files, path, content) if Storages.appears_whole?(root.files)
      before = root.files.getFileStatus(path)
      draft = HadoopFs::Path.new(path.getParent, ".#{path.getName}.draft")
      write(root.files, draft, content)
      root.files.setPermission(draft, before.getPermission)
      root.files.setOwner(draft, before.getOwner, nil) unless root.files.getFileStatus(draft).getOwner == before.getOwner
      kinds = HadoopFs::Options::Rename
      HadoopFs::FileContext.getFileContext(root.files.getUri, root.conf).rename(draft, path, [kinds::OVERWRITE].to_java(kinds))
    end

    def write(files, path, content)
      stream = files.create(path, true)
      stream.write(content)
    ensure
      stream.close if stream
    end
  end
end
