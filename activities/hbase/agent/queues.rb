module TemporalHBase
  # A peer's queues as the queue store holds them: in ZooKeeper, or in a table from 3.0 on (HB2). Whatever
  # cannot be read raises: an empty answer would pass for "drained" (H2).
  class Queues
    QUEUE_TABLE = 'org.apache.hadoop.hbase.replication.TableReplicationQueueStorage'
    MAX_OLD_SIZES = 200_000

    def initialize(cluster, wals)
      @cluster = cluster
      @wals = wals
      @zookeeper = ZooKeeperQueues.new(cluster)
      @old_sizes = java.util.concurrent.ConcurrentHashMap.new
    end

    def read_peer_queues(request)
      peer = request.fetch('id')
      live = Status.read_servers(@cluster).map { |s| s.to_s }
      folders = @wals.server_folders
      listings = @cluster.fan_out.map(folders) { |folder| @wals.children(folder.getPath) }
      found = queues_of(peer)
      gone = folders.zip(listings).reject { |folder, _| live.include?(folder.getPath.getName) }
      { 'liveServers' => live, 'crashingServers' => crash_procedures, 'queues' => found,
        'peerSinceMs' => store.peer_since_ms(peer), 'leftWals' => @wals.left(gone),
        'hfileRefs' => store.hfile_refs(peer), 'newestWals' => newest(live, folders, listings),
        'bytes' => bytes(found, listings.flatten) }
    end

    def measure_queued_wals(request)
      queues = store
      found = queues.read(request.fetch('id'))
      files = @cluster.fan_out.map(@wals.server_folders) { |folder| @wals.children(folder.getPath) }.flatten
      sizes = sizes_of(found, files)
      paths = files.inject({}) { |map, status| map.update(status.getPath.getName => status.getPath) }
      groups = found.map { |queue| queue['wals'].group_by { |wal| wal['group'] }.values.map { |wals| [queue, wals] } }.flatten(1)
      @cluster.fan_out.map(groups) do |queue, wals|
        names = wals.sort_by { |wal| wal['startedMs'] }.map { |wal| wal['name'] }
        position = queues.position(queue, names.first)
        open_bytes = paths.key?(names.last) ? @wals.written_bytes(paths[names.last]) : 0
        first, *later = names.map do |name|
          { 'name' => name, 'isNext' => false, 'shippedBytes' => 0, 'bytes' => [sizes[name], name == names.last ? open_bytes : 0].max }
        end
        first.update('isNext' => true, 'shippedBytes' => position, 'bytes' => [first['bytes'], position].max,
                     'isClosed' => queue['recovered'] || !later.empty?,
                     'isMissing' => !paths.key?(first['name']) && !@wals.old?(first['name']))
        [first, *later]
      end.flatten
    end

    def queues_of(peer)
      store.read(peer)
    end

    # What HBase keeps for this peer.
    def held_bytes(peer)
      bytes(queues_of(peer), @wals.server_folders.map { |folder| @wals.children(folder.getPath) }.flatten)
    end

    private

    def store
      return @zookeeper unless TemporalHBase.java_class?(QUEUE_TABLE)
      factory = Java::OrgApacheHadoopHbaseReplication::ReplicationStorageFactory
      TableQueues.new(factory.getReplicationQueueStorage(@cluster.connection, @cluster.conf), @wals) { Status.read_servers(@cluster) }
    end

    def crash_procedures
      listed = @cluster.admin do |admin|
        admin.respond_to?(:getProcedures) ? Json.parse(TableWork::LiveProcedures.read(@cluster.connection, admin)) : []
      end
      listed.select { |p| p['className'].to_s =~ /ServerCrashProcedure/ && TableWork::LIVE_STATES.include?(p['state']) }.
        map { |p| server_of(p) }
    end

    def server_of(procedure)
      message = [procedure['stateMessage']].flatten.compact.find { |m| m.is_a?(Hash) && m['serverName'] }
      return "procedure #{procedure['procId']}" if message.nil?
      name = message['serverName']
      "#{name['hostName']},#{name['port']},#{name['startCode']}"
    end

    def newest(live, folders, listings)
      folders.zip(listings).map do |folder, files|
        server = folder.getPath.getName
        live.include?(server) ? newest_of(server, files) : []
      end.flatten
    end

    def newest_of(server, files)
      names = files.map { |s| s.getPath.getName }.select { |name| Wals.wal?(name) }
      wals = names.map { |name| Wals.parse(name) }.reject { |w| w['group'] =~ /\.meta\z/ }
      wals.group_by { |w| w['group'] }.values.map do |group|
        group.max_by { |w| w['startedMs'] }.merge('server' => server)
      end
    end

    # Each WAL is held once, however many queues name it.
    def bytes(queues, open_files)
      sizes_of(queues, open_files).values.inject(0) { |sum, size| sum + size }
    end

    def sizes_of(queues, open_files)
      sizes = open_files.inject({}) { |map, s| map.update(s.getPath.getName => s.getLen) }
      names = queues.map { |q| q['wals'].map { |w| w['name'] } }.flatten.uniq
      sizes.update(old_sizes(names.reject { |name| sizes.key?(name) }))
      names.inject({}) { |map, name| map.update(name => sizes[name] || 0) }
    end

    # The watch asks every few seconds, and a way back holds days of WALs. A WAL in oldWALs keeps its size.
    def old_sizes(names)
      @old_sizes.clear if @old_sizes.size > MAX_OLD_SIZES
      sizes = names.inject({}) { |map, name| map.update(name => @old_sizes.get(name)) }
      @wals.find_old(names.reject { |name| sizes[name] }).each do |status|
        @old_sizes.put(status.getPath.getName, sizes[status.getPath.getName] = status.getLen)
      end
      sizes
    end
  end

  class ZooKeeperQueues
    ATTEMPTS = 10
    SESSION_MS = 30_000

    # HBase's own client: with its settings for TLS and its login, of which a region server has a keytab. It connects at
    # the first question, and asks the next member of the ensemble when one is gone.
    def self.connect(conf)
      Login.open_zookeeper(conf)
      zookeeper = Java::OrgApacheHadoopHbaseZookeeper
      # `ZKUtil` had it, until it moved.
      (zookeeper::ZKUtil.respond_to?(:connect) ? zookeeper::ZKUtil : zookeeper::RecoverableZooKeeper).connect(conf, Watcher.new)
    end

    def initialize(cluster)
      @cluster = cluster
      @lock = Mutex.new
    end

    # Queues move between servers while they are read. A parent's child version changes with each move, so a reading
    # counts only if no version has changed meanwhile.
    def read(peer)
      ATTEMPTS.times do
        before = versions
        found = before && queues(before.keys, peer)
        return found if found && before == versions
      end
      raise Refusal.new('failed', "the replication queues changed during each of #{ATTEMPTS} readings")
    end

    # How many bytes of a WAL are shipped; 0 for one that has left the queue meanwhile.
    def position(queue, wal)
      data = with_session { |session| session.getData("#{root}/#{queue['server']}/#{queue['queue']}/#{wal}", false, nil) }
      data ? Java::OrgApacheHadoopHbaseZookeeper::ZKUtil.parseWALPositionFrom(data) : 0
    rescue Java::OrgApacheZookeeper::KeeperException::NoNodeException
      0
    end

    def hfile_refs(peer)
      children("#{path('zookeeper.znode.replication.hfile.refs', 'hfile-refs')}/#{peer}").size
    rescue Java::OrgApacheZookeeper::KeeperException::NoNodeException
      0
    end

    # nil where peers are kept elsewhere, which 2.6 and later can.
    def peer_since_ms(peer)
      with_session do |session|
        stat = session.exists("#{path('zookeeper.znode.replication.peers', 'peers')}/#{peer}", false)
        stat && stat.getCtime
      end
    end

    private

    def path(key, name)
      "#{@cluster.conf.get('zookeeper.znode.parent', '/hbase')}/" \
        "#{@cluster.conf.get('zookeeper.znode.replication', 'replication')}/#{@cluster.conf.get(key, name)}"
    end

    def root
      path('zookeeper.znode.replication.rs', 'rs')
    end

    # nil when a server's node went away in between; an absent root raises, but on a cluster without any replication.
    def versions
      return {} if never_replicated?
      servers = children(root).sort.map { |server| "#{root}/#{server}" }
      known = { root => version(root) }
      known.merge(Hash[servers.zip(@cluster.fan_out.map(servers) { |node| version(node) })])
    end

    # The root is made with the first peer. The region servers' node beside it shows that the parent is the right one.
    def never_replicated?
      servers = "#{@cluster.conf.get('zookeeper.znode.parent', '/hbase')}/#{@cluster.conf.get('zookeeper.znode.rs', 'rs')}"
      version(root).nil? && !version(servers).nil?
    end

    # nil when a node went away meanwhile.
    def queues(nodes, peer)
      found = @cluster.fan_out.map(nodes - [root]) { |node| queues_of(node, peer) }
      found.include?(nil) ? nil : found.flatten
    end

    def queues_of(node, peer)
      mine = children(node).select { |queue| queue == peer || queue.index(peer + '-') == 0 }
      mine.map do |queue|
        { 'queue' => queue, 'server' => node.split('/').last, 'recovered' => queue != peer,
          'wals' => children("#{node}/#{queue}").map { |name| Wals.parse(name) } }
      end
    rescue Java::OrgApacheZookeeper::KeeperException::NoNodeException
      nil
    end

    def children(node)
      with_session { |session| session.getChildren(node, false).to_a }
    end

    def version(node)
      with_session do |session|
        stat = session.exists(node, false)
        stat && stat.getCversion
      end
    end

    # One session is kept; a lost one is replaced. One that had to connect again while no KDC answered is lost too: it goes on as
    # no one, or refuses everything (HB117). Only a new one can tell a missing right.
    def with_session
      tries = 0
      begin
        used = session
        yield used
      rescue Java::OrgApacheZookeeper::KeeperException::ConnectionLossException,
             Java::OrgApacheZookeeper::KeeperException::SessionExpiredException
        forget(used)
        tries += 1
        tries < 3 ? retry : raise
      rescue Java::OrgApacheZookeeper::KeeperException::AuthFailedException,
             Java::OrgApacheZookeeper::KeeperException::NoAuthException
        raise if tries > 1 || Login.current.nil?
        forget(used)
        tries += 2
        # Without a KDC this fails, and says so.
        Login.current.renew
        retry
      end
    end

    def session
      @lock.synchronize do
        @session ||= connect
      end
    end

    def connect
      conf = org.apache.hadoop.conf.Configuration.new(@cluster.conf)
      conf.setInt('zookeeper.session.timeout', SESSION_MS)
      ZooKeeperQueues.connect(conf)
    end

    # Many questions meet the loss of one session at once, and none of them may close the next one.
    def forget(lost)
      @lock.synchronize do
        next unless lost && @session.equal?(lost)
        @session.close
        @session = nil
      end
    end

    # Nothing is watched here.
    class Watcher
      include Java::OrgApacheZookeeper::Watcher

      def process(_event)
      end
    end
  end
end
