module TemporalHBase
  # What an archive of WALs is made from: those a peer's queues hold, copies of closed ones, and what is in a copy.
  class WalArchive
    # The files of all WALs by name, and the start of the newest one of each group.
    Listing = Struct.new(:places, :newest_ms)

    def initialize(cluster, files, queues, wals)
      @cluster = cluster
      @files = files
      @queues = queues
      @wals = wals
      @closed_bytes = RecentlyUsed.new
    end

    # A WAL moves from WALs/<server> to oldWALs/, or with a dead server's folder, while they are listed: who is not
    # found is looked for again.
    def list_held_wals(request)
      found = nil
      Wals::LOOKS.times do |look|
        sleep Wals::PAUSE_SECONDS if look > 0
        request.stop_if_cancelled
        found = look(request.fetch('id'), @cluster.bulk_fan_out_for(request))
        break if found.all? { |queue| queue['wals'].all? { |wal| wal['path'] || wal['newest'] } }
      end
      found.each { |queue| queue['wals'].each { |wal| wal.delete('newest') } }
    end

    # Copies one file to a name that does not exist, whole or not at all, and says what was copied. A copy that is there
    # already is read instead.
    def copy_file(request)
      make_copy(request) { |copy| copy }
    end

    # The same for the entries of some tables in a closed WAL, with what they are.
    def copy_wal(request)
      drafts, _files = @files.writable(request.fetch('draftsUri'))
      make_copy(request) { |copy| copy.ofWal(request.fetch('tables').to_java(:string)).draftedIn(drafts.to_s) }
    end

    private

    def look(peer, pool)
      queues = @queues.queues_of(peer)
      live = Status.read_servers(@cluster).map { |s| s.to_s }
      places = locate
      listing = Listing.new(places, find_newest_ms(places.keys))
      @cluster.fan_out.map(queues) { |queue| describe(queue, live, listing, pool) }
    end

    # The queues come first, so that a WAL which is no longer where it was is found in what is listed later.
    def locate
      folders = @cluster.fan_out.map(@wals.server_folders) { |folder| @wals.children(folder.getPath) }
      (folders.flatten + @wals.old_wals).inject({}) { |map, status| map.update(status.getPath.getName => status) }
    end

    def describe(queue, live, listing, pool)
      owned = live.include?(queue['server']) && !queue['recovered']
      newest = owned ? newest_of(queue, listing) : {}
      wals = queue['wals'].reject { |wal| wal['group'] =~ /\.meta\z/ }
      told = pool.map(wals) do |wal|
        describe_wal(wal, listing.places[wal['name']], newest[wal['group']] == wal['startedMs'], owned)
      end
      { 'queue' => queue['queue'], 'server' => queue['server'], 'live' => live.include?(queue['server']),
        'recovered' => queue['recovered'], 'wals' => told }
    end

    def find_newest_ms(names)
      names.select { |name| Wals.wal?(name) }.map { |name| Wals.parse(name) }.inject({}) do |newest, wal|
        newest.update(wal['group'] => [newest[wal['group']] || 0, wal['startedMs']].max)
      end
    end

    # By group, as the queue or the folder has it: whichever was seen later.
    def newest_of(queue, listing)
      queue['wals'].inject({}) do |newest, wal|
        group = wal['group']
        newest.update(group => [newest[group], listing.newest_ms[group], wal['startedMs']].compact.max)
      end
    end

    # The length is read once more after the close: listed before, it was that of a file still written to. A WAL that was seen
    # closed with this length costs no call, since each cutover lists all that a window holds.
    def describe_wal(wal, status, newest, owned)
      closed = !newest && !status.nil?
      if closed && @closed_bytes.get(wal['name']) != status.getLen
        closed = ClosedWal.closed?(@wals.files, status.getPath, owned)
        status = reread(status) if closed
        @closed_bytes.put(wal['name'], status.getLen) if closed && status
      end
      wal.merge('newest' => newest, 'closed' => closed && !status.nil?,
                'path' => status && status.getPath.to_s, 'bytes' => status ? status.getLen : 0)
    end

    # nil when it has moved meanwhile: it is looked for again.
    def reread(status)
      @wals.files.getFileStatus(status.getPath)
    rescue Java::JavaIo::FileNotFoundException
      nil
    end

    def make_copy(request)
      to, _files = @files.writable(request.fetch('toUri'))
      OwnClasses.load
      request.change do
        copy = Java::Temporalhbase::FileCopy.new(@cluster.conf, request.fetch('from'), to.to_s) { request.stop_if_cancelled }
        copy.ofBytes(request['bytes']) if request['bytes']
        copy.limitedTo(request['bandwidthMb']) if request['bandwidthMb']
        Json.parse(yield(copy).make)
      end
    end
  end
end
