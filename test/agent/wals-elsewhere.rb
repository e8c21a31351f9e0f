# Prints as JSON what the agent makes of the queues of HBase 3.0, and of WALs on a file system that is no HDFS.
agent, folder = ARGV
load agent

# These answer as the classes of HBase 3.0 with the same names, which no Maven repository of the tests has. Each method is called
# with these parameters in hbase-server-3.0.0.jar: see `javap -v` of ReplicationLogCleaner, DumpReplicationQueues and ReplicationChecker.
ReplicationGroupOffset = Struct.new(:getWal, :getOffset)
ReplicationQueueData = Struct.new(:getId, :getOffsets)
ReplicationQueueId = Struct.new(:getServerName, :getPeerId, :source) do
  def isRecovered
    !source.nil?
  end

  def getSourceServerName
    java.util.Optional.of(source)
  end
end
# Without queues, the table of queues does not exist, and a scan of it fails.
ReplicationQueueStorage = Struct.new(:queues) do
  def hasData
    !queues.nil?
  end

  def listAllQueues
    queues || raise('TableNotFoundException: hbase:replication')
  end
end

root = org.apache.hadoop.fs.Path.new("file://#{folder}/hbase")
place = Struct.new(:conf, :wal_root).new(org.apache.hadoop.conf.Configuration.new, root)
wals = TemporalHBase::Wals.new(place)
given = TemporalHBase::Json.parse(File.read("#{folder}/given.json"))

stored = given['queues'].map do |queue|
  offsets = queue['offsets'].map { |group, (wal, position)| [group, ReplicationGroupOffset.new(wal, position)] }
  ReplicationQueueData.new(ReplicationQueueId.new(queue['server'], queue['peer'] || 'peer', queue['source']), Hash[offsets])
end
queues, without_table = [stored, nil].map do |data|
  TemporalHBase::TableQueues.new(ReplicationQueueStorage.new(data), wals) { given['live'] }.read('peer')
end

written = org.apache.hadoop.fs.Path.new(root, 'WALs/written/written.1')
place.conf.setBoolean('hbase.unsafe.stream.capability.enforce', false)
wals.files.mkdirs(written.getParent)
writer = org.apache.hadoop.hbase.wal.FSHLogProvider.createWriter(place.conf, wals.files, written, false)
is_closed = lambda { |has_live_writer| TemporalHBase::ClosedWal.closed?(wals.files, written, has_live_writer) }
closed = { 'whileOpen' => is_closed.call(true), 'ofDeadServer' => is_closed.call(false) }
writer.close
closed['afterClose'] = is_closed.call(true)
puts TemporalHBase::Json.dump('queues' => queues, 'withoutTable' => without_table, 'closed' => closed)
