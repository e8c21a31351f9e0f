module TemporalHBase
  # Write-ahead logs as files, and their names: <server>.<start ms> or <server>.<group>.<start ms>, then perhaps .meta.
  class Wals
    NAME = /\A(.+)\.(\d+)(\.[a-z]+)?\z/
    SKEW_MS = 60_000
    LOOKS = 6
    PAUSE_SECONDS = 0.3
    FEW_OLD_WALS = 100

    def initialize(cluster)
      @cluster = cluster
      @remembered = RecentlyUsed.new
    end

    def self.parse(name)
      match = NAME.match(name)
      raise Refusal.new('failed', "not the name of a WAL: #{name}") if match.nil?
      { 'name' => name, 'group' => match[1] + match[3].to_s, 'startedMs' => match[2].to_i }
    end

    def self.wal?(name)
      !NAME.match(name).nil?
    end

    # The meta region's WAL holds no user table.
    def self.of_tables?(name)
      wal?(name) && name !~ /\.meta\z/
    end

    # Where WALs are looked for, which live servers have a folder there, how fast they write, and what others have left.
    def read_wal_root(_request)
      live = Status.read_servers(@cluster).map { |s| s.to_s }
      seen, gone = server_folders.partition { |folder| live.include?(folder.getPath.getName) }
      { 'root' => root.to_s, 'seen' => seen.map { |folder| folder.getPath.getName },
        'bytesPerSecond' => write_rate(seen.map { |folder| children(folder.getPath) }.flatten),
        'left' => left(gone.map { |folder| [folder, children(folder.getPath)] }) }
    end

    # WALs of user tables in folders whose servers are gone: a recovery that goes on, or one that ended half way long ago.
    def left(listed)
      found = listed.map do |folder, files|
        wals = files.select { |status| Wals.of_tables?(status.getPath.getName) }
        wals.empty? ? nil : { 'server' => folder.getPath.getName.sub(/-splitting\z/, ''), 'path' => folder.getPath.toString,
                              'wals' => wals.size, 'goneByMs' => gone_by(folder, wals) }
      end
      found.compact
    end

    # Returns before the rolls have happened.
    def roll_wals(request)
      servers = Status.read_servers(@cluster).select { |server| request['servers'].nil? || request['servers'].include?(server.to_s) }
      @cluster.fan_out.map(servers) do |server|
        @cluster.admin { |admin| request.change { admin.rollWALWriter(server) } }
      end
      nil
    end

    def list_open_wals(request)
      @cluster.fan_out.map(request.fetch('wals')) do |wal|
        path = HadoopFs::Path.new(root, "WALs/#{wal['server']}/#{wal['name']}")
        ClosedWal.closed?(files, path, true) ? nil : wal['name']
      end.compact
    end

    # What would be replayed if a live server crashed now.
    def list_live_wals(_request)
      @cluster.fan_out.map(Status.read_servers(@cluster)) do |server|
        names = children(HadoopFs::Path.new(root, "WALs/#{server}")).map { |status| status.getPath.getName }
        { 'server' => server.to_s, 'wals' => names.select { |name| Wals.of_tables?(name) } }
      end
    end

    def flush_server(request)
      server = HB::ServerName.valueOf(request.fetch('server'))
      @cluster.admin do |admin|
        next request.change { admin.flushRegionServer(server) } if admin.respond_to?(:flushRegionServer)
        # 1.x does not find the region of hbase:meta by its name, and that region has a WAL of its own.
        regions = admin.getOnlineRegions(server).reject { |region| region.isMetaRegion }
        request.change { regions.each { |region| admin.flushRegion(region.getRegionName) } }
      end
      nil
    end

    def find_bulk_loads(request)
      total(bulk_loads(request.fetch('tables'), request))
    end

    # Each is [table, time of the write, number of files, files as region/family/name].
    def bulk_loads(tables, request)
      since = request.fetch('sinceMs')
      wanted = tables.inject({}) { |map, name| map.update(name => true) }
      looks = @cluster.bulk_fan_out_for(request).map(written_since(since - SKEW_MS)) do |status|
        request.stop_if_cancelled
        read_or_name(status.getPath, request)
      end
      refuse_unreadable(looks.map { |look| look['unreadable'] }.compact)
      events = looks.inject([]) { |all, look| all + look['events'] }
      events.select { |table, at, _| wanted.key?(table) && at >= since }
    end

    # A file is written from its start to its last modification; HDFS does not move the modification time of an open one,
    # so the newest of each group always counts, but for a server that was gone before.
    def written_since(since_ms)
      live = Status.read_servers(@cluster).map { |s| s.to_s }
      written = @cluster.fan_out.map(server_folders) do |folder|
        wals = children(folder.getPath).select { |status| Wals.of_tables?(status.getPath.getName) }
        is_old = !live.include?(folder.getPath.getName) && !wals.empty? && gone_by(folder, wals) < since_ms
        is_old ? [] : newest_and_since(wals, since_ms)
      end
      (written + old_wals.select { |s| s.getModificationTime >= since_ms && Wals.of_tables?(s.getPath.getName) }).flatten
    end

    # Asked before reading, and only of a file system that can tell.
    def closed?(path)
      files.respond_to?(:isFileClosed) && files.isFileClosed(path)
    rescue Java::JavaIo::FileNotFoundException
      false
    end

    def files
      root.getFileSystem(@cluster.conf)
    end

    def root
      @cluster.wal_root
    end

    # Folders below WALs/: one a server, `<server>-splitting` while a dead one's edits are recovered.
    def server_folders
      children(HadoopFs::Path.new(root, 'WALs')).select { |status| status.isDirectory }
    end

    def children(path)
      files.listStatus(path).to_a
    rescue Java::JavaIo::FileNotFoundException
      []
    end

    # A listing of HDFS lacks the block that is being written. 0 for a WAL that has moved meanwhile.
    def written_bytes(path)
      stream = files.open(path)
      stream.respond_to?(:getVisibleLength) ? stream.getVisibleLength : 0
    rescue Java::JavaIo::FileNotFoundException
      0
    ensure
      stream.close if stream
    end

    def old_wals
      children(HadoopFs::Path.new(root, 'oldWALs')).map { |s| s.isDirectory ? children(s.getPath) : [s] }.flatten
    end

    # These WALs in oldWALs, or more. A few are asked for by name, unless each server has a folder there.
    def find_old(names)
      found = names.size > FEW_OLD_WALS ? [] : names.map { |name| children(HadoopFs::Path.new(root, "oldWALs/#{name}")) }.flatten
      found.size == names.size ? found : old_wals
    end

    def old?(name)
      find_old([name]).any? { |status| status.getPath.getName == name }
    end

    # A server that lives begins a WAL every hour, and each step of a recovery moves or closes a file.
    def gone_by(folder, wals)
      begun = wals.map { |status| started_ms(status) }.max
      every = @cluster.conf.getLong('hbase.regionserver.logroll.period', 3_600_000)
      ([folder] + wals).map { |status| status.getModificationTime }.push(begun + 2 * every).max
    end

    private

    # By the closed WALs that are still there: those of a group follow each other without a gap. HDFS does not tell the
    # length of one that is being written.
    def write_rate(current)
      current, old = [current, old_wals].map { |list| list.select { |status| Wals.of_tables?(status.getPath.getName) } }
      groups = (current + old).group_by { |status| group(status) }
      rates = current.map { |status| group(status) }.uniq.map do |name|
        wals = groups[name].sort_by { |status| started_ms(status) }
        wals.size < 2 ? 0 : bytes_between(wals) * 1_000 / [started_ms(wals.last) - started_ms(wals.first), 1_000].max
      end
      rates.inject(0) { |sum, rate| sum + rate }
    end

    def bytes_between(wals)
      wals[0...-1].inject(0) { |sum, status| sum + status.getLen }
    end

    def group(status)
      Wals.parse(status.getPath.getName)['group']
    end

    def started_ms(status)
      Wals.parse(status.getPath.getName)['startedMs']
    end

    def newest_and_since(wals, since_ms)
      wals.group_by { |status| group(status) }.values.map do |group|
        newest = group.max_by { |status| started_ms(status) }
        group.select { |s| s.equal?(newest) || s.getModificationTime >= since_ms }
      end
    end

    def total(events)
      events.group_by { |event| event[0] }.map do |table, loads|
        { 'table' => table, 'files' => loads.inject(0) { |sum, load| sum + load[2] },
          'lastAtMs' => loads.map { |load| load[1] }.max }
      end
    end

    # What one look has read is remembered with where it ended: a closed file is read once, and an open one is read on
    # from there, so that a look inside a fence has only to read what was written since the look before. The name of a WAL
    # is unique and stays when the file moves.
    def bulk_load_events(path, request)
      known = @remembered.get(path.getName) || { 'events' => [], 'position' => 0 }
      return known['events'] if known['closed']
      closed = closed?(path)
      OwnClasses.load
      loads = Java::Temporalhbase::BulkLoads
      read = Json.parse(loads.read(@cluster.conf, path.to_s, known['position']) { request.stop_if_cancelled })
      loaded = read['events'].reject { |table, _, _, paths| MobFiles.compaction?(@cluster, table, paths) }
      events = known['events'] + loaded
      @remembered.put(path.getName, 'events' => events, 'position' => read['position'], 'closed' => closed)
      events
    end

    # One that cannot be read must not hide the others, nor look like one without bulk loads.
    def read_or_name(path, request)
      { 'events' => bulk_load_events(path, request) }
    rescue Java::JavaIo::IOException, Java::JavaLang::RuntimeException => e
      { 'events' => [], 'unreadable' => "#{path.toUri.getPath}: #{WalTrouble.describe(e)}" }
    end

    def refuse_unreadable(unreadable)
      return if unreadable.empty?
      others = unreadable.size > 1 ? ", and #{unreadable.size - 1} more WALs" : ''
      message = "A WAL cannot be read, so bulk loads in it are not seen: #{unreadable.first}#{others}"
      raise Refusal.new('failed', message)
    end
  end
end
