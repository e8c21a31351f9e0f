module TemporalHBase
  # The queues of HBase 3.0, in the shape of those in ZooKeeper. Its table has only an offset for each group of WALs, so the WALs
  # of a queue are found as HBase's own cleaner finds them (HB140).
  class TableQueues
    # The block lists the live servers.
    def initialize(storage, wals, &live_servers)
      @storage = storage
      @wals = wals
      @live_servers = live_servers
      @positions = {}
    end

    # As `read` has found it.
    def position(_queue, wal)
      [@positions.fetch(wal, 0), 0].max
    end

    def hfile_refs(peer)
      @storage.hasData ? @storage.getReplicableHFiles(peer).size : 0
    end

    # The table has no such time, and a gateway of this line need not know ZooKeeper.
    def peer_since_ms(_peer)
      nil
    end

    # An offset only moves forward, so one that is read before the files can only make a queue look longer.
    def read(peer)
      # HBase makes the table with the first peer.
      stored = @storage.hasData ? @storage.listAllQueues.select { |data| data.getId.getPeerId == peer } : []
      live = @live_servers.call.map { |server| server.to_s }
      wals = list_wals
      with_own_queue = stored.map { |data| data.getId }.reject { |id| id.isRecovered }.map { |id| id.getServerName.to_s }
      # A server that has started after the peer stores nothing until it has shipped, and all its WALs are held.
      stored.map { |data| describe_stored(peer, data, wals) } +
        (live - with_own_queue).map { |server| describe(peer, server, server, held(wals, server, {})) }
    end

    private

    def list_wals
      files = @wals.server_folders.map { |folder| @wals.children(folder.getPath) }.flatten + @wals.old_wals
      files.map { |status| status.getPath.getName }.uniq.select { |name| Wals.of_tables?(name) }.map { |name| Wals.parse(name) }
    end

    def describe_stored(peer, data, wals)
      id = data.getId
      owner = (id.isRecovered ? id.getSourceServerName.get : id.getServerName).to_s
      offsets = {}
      data.getOffsets.each { |group, offset| offsets[group] = offset }
      offsets.each_value { |offset| @positions[offset.getWal] = offset.getOffset }
      describe(peer, id.getServerName.to_s, owner, held(wals, owner, offsets))
    end

    def describe(peer, server, owner, wals)
      recovered = owner != server
      { 'queue' => recovered ? "#{peer}-#{owner}" : peer, 'server' => server, 'recovered' => recovered, 'wals' => wals }
    end

    # The WAL of an offset counts even if its file is not found: an answer without it could pass for "drained" (H2).
    def held(wals, owner, offsets)
      prefix = java.net.URLEncoder.encode(owner, 'UTF-8') + '.'
      found = wals.select { |wal| wal['name'].index(prefix) == 0 && unshipped?(wal, offsets[wal['group']]) }
      begun = offsets.values.select { |offset| Wals.wal?(offset.getWal) && offset.getOffset >= 0 }
      (found.map { |wal| wal['name'] } | begun.map { |offset| offset.getWal }).sort.map { |name| Wals.parse(name) }
    end

    # A WAL that was shipped whole stays in the offset, with a negative position. The offset of a new queue names no WAL.
    def unshipped?(wal, offset)
      return true if offset.nil? || !Wals.wal?(offset.getWal)
      started_ms = Wals.parse(offset.getWal)['startedMs']
      wal['startedMs'] > started_ms || (wal['startedMs'] == started_ms && offset.getOffset >= 0)
    end
  end
end
