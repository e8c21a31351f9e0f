module TemporalHBase
  class Snapshots
    # Below -1 means for ever; 0 and -1 mean the cluster's default, which may delete a snapshot while it is copied.
    FOREVER = -2

    def initialize(cluster)
      @cluster = cluster
      @looping = LoopingSnapshots.new(cluster)
    end

    def list_snapshots(_request)
      @cluster.admin { |admin| admin.listSnapshots.map { |s| describe(s) } }
    end

    # As for the master, a folder is a snapshot if it has the file that describes one.
    def find_snapshots(request)
      part = request.fetch('part')
      folder = HadoopFs::Path.new(@cluster.root_dir, '.hbase-snapshot')
      files = folder.getFileSystem(@cluster.conf)
      paths = files.listStatus(folder).map { |status| status.getPath }.select { |path| path.getName.include?(part) }
      paths.select { |path| files.exists(HadoopFs::Path.new(path, '.snapshotinfo')) }.map { |path| path.getName }
    rescue Java::JavaIo::FileNotFoundException, Java::OrgApacheHadoopSecurity::AccessControlException
      # A folder that this gateway cannot see proves nothing.
      list_snapshots(request).map { |snapshot| snapshot['name'] }.select { |name| name.include?(part) }
    end

    # The type is always given: without it the snapshot of an enabled table can hang (HB38).
    def take_snapshot(request)
      @cluster.admin do |admin|
        arguments = [request.fetch('name'), request.table, type(request['skipFlush'] ? :SKIPFLUSH : :FLUSH)]
        arguments << properties if ttl?(admin)
        was_held = held?(admin, request.table)
        @looping.guard(request.fetch('name'), request.table) do
          request.change { LateSnapshots.await(admin) { admin.snapshot(*arguments) } }
        end
        SnapshotSchemas.new(@cluster).remove_holds(request) if was_held || held?(admin, request.table)
      end
      nil
    end

    def delete_snapshot(request)
      @cluster.admin { |admin| request.change { admin.deleteSnapshot(request.fetch('name')) } }
      nil
    end

    def clone_snapshot(request)
      SnapshotSchemas.new(@cluster).remove_deleted_families(request)
      @cluster.admin { |admin| request.change { Procedures.run(admin, :cloneSnapshot, request.fetch('name'), request.table) } }
      nil
    end

    # Without a failsafe snapshot: the table is the run's own, and a failsafe would be left behind by a lost client.
    def restore_snapshot(request)
      SnapshotSchemas.new(@cluster).remove_deleted_families(request)
      @cluster.admin { |admin| request.change { admin.restoreSnapshot(request.fetch('name'), false) } }
      nil
    end

    private

    # HBase's own refusal of the snapshot says best that a table is missing.
    def held?(admin, table)
      admin.respond_to?(:getDescriptor) && !HoldDescriptors.folders(Descriptors.attributes(admin.getDescriptor(table))).empty?
    rescue HB::TableNotFoundException
      false
    end

    def describe(snapshot)
      table = snapshot.respond_to?(:getTableNameAsString) ? snapshot.getTableNameAsString : snapshot.getTable
      { 'name' => snapshot.getName, 'table' => table, 'createdAtMs' => snapshot.getCreationTime,
        'ttlSeconds' => snapshot.respond_to?(:getTtl) ? snapshot.getTtl : 0 }
    end

    def type(name)
      return HBClient::SnapshotType.const_get(name) if TemporalHBase.java_class?('org.apache.hadoop.hbase.client.SnapshotType')
      Java::OrgApacheHadoopHbaseProtobufGenerated::HBaseProtos::SnapshotDescription::Type.const_get(name)
    end

    def properties
      map = java.util.HashMap.new
      map.put('TTL', java.lang.Long.valueOf(FOREVER))
      map
    end

    # 2.3 and later, and 1.5 and later.
    def ttl?(admin)
      admin.getClass.getMethods.any? do |method|
        types = method.getParameterTypes
        method.getName == 'snapshot' && types.length == 4 && types[3].getName == 'java.util.Map'
      end
    end
  end
end
