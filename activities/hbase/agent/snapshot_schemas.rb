module TemporalHBase
  # Changes the schema in a run's snapshot before it is cloned. A clone opens at once, and its first compaction deletes
  # what the TTL of that descriptor has expired, before any alter could reach it (HB127).
  class SnapshotSchemas
    OWN_PREFIX = 'thb_'
    FAILSAFE_PREFIX = /\Ahbase-failsafe-/
    DRAFT = ".#{Manifest::DATA}.draft"

    # On Azure a change that was cut off has left a whole draft, and a manifest that is empty or absent.
    def self.finish_replacing(root, folder)
      return unless Storages.seen_empty?(root.files) && folder.getName.index(OWN_PREFIX) == 0
      path, draft = [Manifest::DATA, DRAFT].map { |name| HadoopFs::Path.new(folder, name) }
      lengths = Hash[root.children(folder).map { |status| [status.getPath.getName, status.getLen] }]
      return unless lengths.fetch(DRAFT, 0) > 0 && lengths.fetch(Manifest::DATA, 0) == 0
      HadoopFs::FileUtil.copy(root.files, draft, root.files, path, false, true, root.conf)
    end

    def initialize(cluster)
      @cluster = cluster
    end

    def alter_snapshot(request)
      root, path, content = with_descriptor(own_name(request)) do |descriptor|
        @cluster.admin { |admin| Descriptors.of(admin).changed(descriptor, request.fetch('change')) }
      end
      request.change { replace(root, path, content) }
      nil
    end

    # It belongs to the taking of the snapshot, which may have outlasted the validity of the request.
    def remove_holds(request)
      replace(*with_descriptor(own_name(request)) { |descriptor| HoldDescriptors.without(descriptor) })
    end

    # From HBase 2.5 on, the master retries for ever to clone a region that has files of a deleted family (HB258). No reader
    # sees those files, so the manifest can do without them.
    def remove_deleted_families(request)
      return if Status.read_version(@cluster) =~ Status::BEFORE_2_5
      name = request.fetch('name')
      root = Root.new(@cluster, nil)
      path = HadoopFs::Path.new(HadoopFs::Path.new(root.snapshots, name), Manifest::DATA)
      data = read_data_if_visible(root, path)
      deleted = data ? list_deleted_families(data) : []
      return if deleted.empty?
      refuse_foreign(name, deleted) unless name.sub(FAILSAFE_PREFIX, '').index(OWN_PREFIX) == 0
      request.change { replace(root, path, without_families(data, deleted).toByteArray) }
    end

    # Copies a manifest without its files. One that is whole already stays. In a live root it comes before the export, so that the
    # cleaner keeps the files that come first (HB98).
    def place_manifest(request)
      from = Root.new(@cluster, request.fetch('fromRoot'))
      to = Root.new(@cluster, request.fetch('toRoot'))
      # The copy of an adopted backup keeps the name that someone else has chosen.
      name = request['isBackupRoot'] && request.fetch('name') =~ Manifest::NAME ? request['name'] : own_name(request)
      folder = HadoopFs::Path.new(to.snapshots, name)
      written = to.children(folder).select { |status| status.getLen > 0 }.map { |status| status.getPath.getName }
      copy_manifest(request, from, to, folder) unless ([Manifest::INFO, Manifest::DATA] - written).empty?
      # An earlier attempt may have ended between the copy and this.
      request.change { give_away(to, folder, request['owner']) } if request['owner']
      nil
    end

    # A killed export can leave a folder that no Admin call removes, and beside which the cleaner deletes nothing (HB98).
    def remove_unfinished_snapshot(request)
      root = Root.new(@cluster, nil)
      folder = HadoopFs::Path.new(root.snapshots, own_name(request))
      raise Refusal.new('protected-path', "#{folder} is left alone: it is a snapshot") if root.exists?(HadoopFs::Path.new(folder, Manifest::INFO))
      request.change { root.files.delete(folder, true) }
      nil
    end

    private

    def own_name(request)
      name = request.fetch('name')
      return name if name.index(OWN_PREFIX) == 0 && name =~ Manifest::NAME
      raise Refusal.new('protected-path', "#{name} is left alone: it is not a snapshot of a run")
    end

    # The root, the path of the manifest, and its content with the descriptor that the block makes of the present one.
    def with_descriptor(name)
      root = Root.new(@cluster, nil)
      manifest = Manifest.find(root, name) || raise(Refusal.new('not-found', "snapshot #{name} does not exist"))
      path = HadoopFs::Path.new(HadoopFs::Path.new(root.snapshots, name), Manifest::DATA)
      [root, path, read_data(root, path).toBuilder.setTableSchema(to_schema(yield(manifest.descriptor))).build.toByteArray]
    end

    # Returns nil if the manifest is missing or the gateway may not read it. The clone is then left to the master, which has
    # its own access to the files, and reports a missing snapshot.
    def read_data_if_visible(root, path)
      SnapshotSchemas.finish_replacing(root, path.getParent)
      read_data(root, path)
    rescue Java::JavaIo::FileNotFoundException, Java::OrgApacheHadoopSecurity::AccessControlException
      nil
    end

    def list_deleted_families(data)
      named = data.getRegionManifestsList.map { |region| region.getFamilyFilesList.map { |files| files.getFamilyName.toStringUtf8 } }
      named.flatten.uniq - data.getTableSchema.getColumnFamiliesList.map { |family| family.getName.toStringUtf8 }
    end

    def without_families(data, families)
      builder = data.toBuilder
      builder.getRegionManifestsBuilderList.each do |region|
        kept = region.getFamilyFilesList.reject { |files| families.include?(files.getFamilyName.toStringUtf8) }
        region.clearFamilyFiles
        kept.each { |files| region.addFamilyFiles(files) }
      end
      builder.build
    end

    def refuse_foreign(name, families)
      why = "snapshot #{name} has files of the deleted family #{families.join(', ')}, so this HBase would never finish restoring it"
      raise Refusal.new('not-offered', why)
    end

    def copy_manifest(request, from, to, folder)
      name = folder.getName
      exported = request['exported'] || name
      original = Manifest.find(from, exported) || raise(Refusal.new('not-found', "snapshot #{exported} does not exist"))
      request.change do
        # A cluster that has never had a snapshot lacks their folder, and its master must be able to write there.
        if request['owner'] && !to.exists?(to.snapshots)
          to.files.mkdirs(to.snapshots)
          to.files.setOwner(to.snapshots, request['owner'], nil)
        end
        HadoopFs::FileUtil.copy(from.files, HadoopFs::Path.new(from.snapshots, "#{exported}/#{Manifest::DATA}"),
                                to.files, HadoopFs::Path.new(folder, Manifest::DATA), false, true, to.conf)
        write(to.files, HadoopFs::Path.new(folder, Manifest::INFO), original.description.toBuilder.setName(name).build.toByteArray)
      end
    end

    def give_away(root, folder, owner)
      (root.children(folder).map { |status| status.getPath } + [folder]).each { |path| root.files.setOwner(path, owner, nil) }
    end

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
      draft = HadoopFs::Path.new(path.getParent, DRAFT)
      write(root.files, draft, content)
      return overwrite(root.files, path, draft, content) if Storages.seen_empty?(root.files)
      root.files.setPermission(draft, before.getPermission)
      root.files.setOwner(draft, before.getOwner, nil) unless root.files.getFileStatus(draft).getOwner == before.getOwner
      kinds = HadoopFs::Options::Rename
      HadoopFs::FileContext.getFileContext(root.files.getUri, root.conf).rename(draft, path, [kinds::OVERWRITE].to_java(kinds))
    end

    # Azure's clients delete the old file before they rename (HB165). HBase takes an absent manifest for one without files, but an
    # empty one for damaged, and then its cleaner deletes nothing.
    def overwrite(files, path, draft, content)
      write(files, path, content)
      files.delete(draft, false)
    end

    def write(files, path, content)
      stream = files.create(path, true)
      stream.write(content)
    ensure
      stream.close if stream
    end
  end
end
