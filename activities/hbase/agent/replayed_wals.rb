module TemporalHBase
  # Finds the servers whose crash would replay WAL entries into tables of certain names (H58).
  class ReplayedWals
    def initialize(cluster, wals)
      @cluster = cluster
      @wals = wals
      @remembered = RecentlyUsed.new
    end

    # Each of these servers with all its WALs. A server that has crashed is among them until its WALs are split.
    def find_replaying_servers(request)
      until_ms = now_ms + request.fetch('readForMs')
      first = @wals.server_folders
      found = find_in(first, until_ms, request)
      # The folder of a server that has crashed meanwhile has got another name.
      names = first.map { |folder| folder.getPath.getName }
      found + find_in(@wals.server_folders.reject { |folder| names.include?(folder.getPath.getName) }, until_ms, request)
    end

    private

    def find_in(folders, until_ms, request)
      live = Status.read_servers(@cluster).map { |server| server.to_s }
      found = @cluster.bulk_fan_out_for(request).map(folders) do |folder|
        server = folder.getPath.getName.sub(/-splitting\z/, '')
        wals = @wals.children(folder.getPath).select { |status| Wals.of_tables?(status.getPath.getName) }
        is_found = live.include?(server) ? may_replay?(wals, until_ms, request) : replays_now?(folder, wals, request)
        is_found ? { 'server' => server, 'wals' => wals.map { |status| status.getPath.getName } } : nil
      end
      found.compact
    end

    # A flush costs less than the reading of gigabytes, so a WAL for which there is no time counts as if it had the tables.
    def may_replay?(wals, until_ms, request)
      wals.any? { |status| (now_ms >= until_ms && !known(status.getPath)['closed']) || has_tables?(status.getPath, request) }
    end

    # No recovery is at work in a folder that was left hours ago.
    def replays_now?(folder, wals, request)
      !wals.empty? && @wals.gone_by(folder, wals) >= now_ms && wals.any? { |status| has_tables?(status.getPath, request) }
    end

    # A WAL that the gateway cannot read may have any table. One that is gone is never replayed.
    def has_tables?(path, request)
      !(read_tables(path, request) & request.fetch('tables')).empty?
    rescue Java::JavaIo::IOException, Java::JavaLang::RuntimeException
      request.stop_if_cancelled
      @wals.files.exists(path)
    end

    # A closed WAL is read once, and an open one from where the last reading ended. So a run of many tables reads each entry once.
    def read_tables(path, request)
      before = known(path)
      return before['tables'] if before['closed']
      closed = @wals.closed?(path)
      OwnClasses.load
      reader = Java::Temporalhbase::ReplayedTables
      read = Json.parse(reader.read(@cluster.conf, path.to_s, before['position']) { request.stop_if_cancelled })
      tables = before['tables'] | read['tables']
      @remembered.put(path.getName, 'tables' => tables, 'position' => read['position'], 'closed' => closed)
      tables
    end

    def known(path)
      @remembered.get(path.getName) || { 'tables' => [], 'position' => 0 }
    end

    def now_ms
      java.lang.System.currentTimeMillis
    end
  end
end
