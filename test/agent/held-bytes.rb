# Prints as JSON the bytes that a peer holds, and how often oldWALs was listed for that, while its queue grows.
agent, folder = ARGV
load agent

class CountedWals < TemporalHBase::Wals
  attr_accessor :listings

  def old_wals
    self.listings += 1
    super
  end
end

class GivenQueues < TemporalHBase::Queues
  attr_accessor :names

  def queues_of(_peer)
    [{ 'wals' => names.map { |name| { 'name' => name } } }]
  end
end

root = org.apache.hadoop.fs.Path.new("file://#{folder}/hbase")
place = Struct.new(:conf, :wal_root).new(org.apache.hadoop.conf.Configuration.new, root)
wals = CountedWals.new(place)
queues = GivenQueues.new(place, wals)
['hbase', 'hbase/WALs', 'hbase/oldWALs'].each { |name| Dir.mkdir("#{folder}/#{name}") }

seen = [200, 200, 202].map do |count|
  queues.names = (1..count).map { |number| "server.#{number}" }
  queues.names.each { |name| File.write("#{folder}/hbase/oldWALs/#{name}", 'edits') }
  wals.listings = 0
  { 'bytes' => queues.held_bytes('peer'), 'listings' => wals.listings }
end
puts TemporalHBase::Json.dump(seen)
