# Prints as JSON how much work the agent and the guard do while writers wait, against stand-ins of a large cluster.
agent, guard = ARGV
load agent
load guard
load File.expand_path('../stand-ins.rb', __FILE__)

Concurrent = Java::JavaUtilConcurrent
SERVERS = (1..300).map { |number| "rs#{number},16020,1" }

# Holds each caller until `wanted` of them are there. If they never are, it gives up, and from then on holds no one.
class Meeting
  def initialize(wanted)
    @missing = Concurrent::CountDownLatch.new(wanted)
    @has_failed = false
  end

  def attend
    @missing.countDown
    @has_failed = true unless @has_failed || @missing.await(20, Concurrent::TimeUnit::SECONDS)
  end

  def complete?
    !@has_failed && @missing.getCount == 0
  end
end

# Two tables more than there are places wait for a lock, so two begin without a place.
def count_places_after_unfence
  locked = Meeting.new(TemporalHBase::Guard::TABLES_AT_ONCE + 2)
  tables = (1..TemporalHBase::Guard::TABLES_AT_ONCE + 2).map { |number| { 'table' => "t#{number}" } }
  guard = TemporalHBase::Guard.new({}, { 'tables' => tables }, nil)
  semaphore = nil
  stand_in = class << guard; self; end
  stand_in.send(:define_method, :restore) { |_entry| locked.attend }
  stand_in.send(:define_method, :stays_open?) { |_entry| true }
  stand_in.send(:define_method, :say) { |_text| nil }
  real = guard.method(:unfence_in_place)
  stand_in.send(:define_method, :unfence_in_place) do |entry, places, *rest|
    semaphore = places
    real.call(entry, places, *rest)
  end
  guard.send(:unfence_all)
  { 'allBegun' => locked.complete?, 'places' => semaphore.availablePermits }
end

class ListedWals < TemporalHBase::WalArchive
  NAMES = SERVERS.map { |server| (1..50).map { |ms| "#{server}.#{ms}" } }.flatten

  def locate
    NAMES.inject({}) { |places, name| places.update(name => nil) }
  end
end

class HeldQueues
  def queues_of(peer)
    SERVERS.map do |server|
      wal = { 'name' => "#{server}.50", 'group' => server, 'startedMs' => 50 }
      { 'queue' => peer, 'server' => server, 'recovered' => false, 'wals' => [wal] }
    end
  end
end

class << TemporalHBase::Status
  def read_servers(_cluster)
    SERVERS
  end
end

PARSED = Java::JavaUtilConcurrentAtomic::AtomicInteger.new
class << TemporalHBase::Wals
  alias_method :parse_uncounted, :parse

  def parse(name)
    PARSED.incrementAndGet
    parse_uncounted(name)
  end
end

def count_parsed_names(archive)
  PARSED.set(0)
  newest = archive.list_held_wals(Asked['id', 'peer']).map { |queue| queue['wals'] }.flatten
  { 'names' => ListedWals::NAMES.size, 'parsed' => PARSED.get, 'wals' => newest.size }
end

# Each server has a queue of the peer. The questions of one kind about the servers meet each other.
class Ensemble
  Stat = Struct.new(:getCversion)
  attr_reader :versions, :queues

  def initialize
    @versions = Meeting.new(16)
    @queues = Meeting.new(16)
  end

  def exists(node, _watch)
    @versions.attend if node =~ /,1\z/
    Stat.new(1)
  end

  def getChildren(node, _watch)
    return SERVERS if node =~ %r{/rs\z}
    return ["#{node.split('/')[-2]}.50"] if node =~ %r{/peer\z}
    @queues.attend
    ['peer']
  end
end

# Its connection is lost while 16 questions are under way.
class LostEnsemble < Ensemble
  def exists(node, watch)
    stat = super
    raise Java::OrgApacheZookeeper::KeeperException::ConnectionLossException.new if node =~ /,1\z/
    stat
  end

  def close
  end
end

class AskedQueues < TemporalHBase::ZooKeeperQueues
  def initialize(cluster, sessions)
    super(cluster)
    @sessions = sessions
  end

  def connect
    @sessions.shift || raise('one session too many')
  end
end

def ask_zookeeper(cluster, sessions)
  last = sessions.last
  servers = AskedQueues.new(cluster, sessions).read('peer').map { |queue| queue['server'] }
  { 'hasAll' => servers.sort == SERVERS.sort, 'versionsAtOnce' => last.versions.complete?, 'queuesAtOnce' => last.queues.complete? }
end

# A backup's reads, which hold every thread that they can get until `finish`.
class LongReads
  def initialize(cluster)
    @cluster = cluster
    @finished = Concurrent::CountDownLatch.new(1)
    @begun = Concurrent::Semaphore.new(0)
  end

  def digest_files(_request)
    @cluster.bulk_fan_out.map([1]) do
      @begun.release
      @finished.await
    end
  end

  def wait_until_begun(reads)
    @begun.acquire(reads)
  end

  def finish
    @finished.countDown
  end
end

class ShortRead
  def read_wal_rows(_request)
    'rows'
  end
end

class ListeningServer < TemporalHBase::Server
  def replies
    @replies ||= Concurrent::LinkedBlockingQueue.new
  end

  def send_line(message)
    replies.put(message['ok'] ? message['id'] : -1)
  end
end

def list_answered_beside_backup(cluster, archive)
  backup = LongReads.new(cluster)
  areas = { :cluster => cluster, :snapshot_files => backup, :wal_rows => ShortRead.new, :wal_archive => archive }
  server = ListeningServer.new(areas, nil, '', 0)
  replies = server.replies
  (101..120).each { |id| server.send(:receive, 'id' => id, 'verb' => 'digestFiles') }
  backup.wait_until_begun(6)
  server.send(:receive, 'id' => 1, 'verb' => 'readWalRows')
  server.send(:receive, 'id' => 2, 'verb' => 'readWalRows', 'args' => { 'urgent' => true })
  server.send(:receive, 'id' => 3, 'verb' => 'listHeldWals', 'args' => { 'id' => 'peer', 'urgent' => true })
  answered = Array.new(2) { replies.poll(20, Concurrent::TimeUnit::SECONDS) }
  backup.finish
  answered.compact.sort
end

cluster = TemporalHBase::Cluster.new
archive = ListedWals.new(cluster, nil, HeldQueues.new, nil)
seen = {
  'unfence' => count_places_after_unfence, 'listing' => count_parsed_names(archive),
  'zooKeeper' => ask_zookeeper(cluster, [Ensemble.new]), 'afterLoss' => ask_zookeeper(cluster, [LostEnsemble.new, Ensemble.new]),
  'answered' => list_answered_beside_backup(cluster, archive)
}
puts TemporalHBase::Json.dump(seen)
