# Prints as JSON how far the agent reads a WAL that a DataNode shows shorter than another one did before, and then whole again.
agent, folder = ARGV
load agent
TemporalHBase::OwnClasses.load

HBASE = org.apache.hadoop.hbase

def write_wal(conf, path, entries)
  writer = HBASE.wal.FSHLogProvider.createWriter(conf, path.getFileSystem(conf), path, false)
  ends = (1..entries).map do |number|
    word = "row-#{number}".to_java_bytes
    key = HBASE.wal.WALKeyImpl.new('region'.to_java_bytes, HBASE.TableName.valueOf('t'), number, number, HBASE.HConstants::DEFAULT_CLUSTER_ID)
    edit = HBASE.wal.WALEdit.new.add(HBASE.KeyValue.new(word, 'a'.to_java_bytes, word, word))
    writer.append(Java::OrgApacheHadoopHbaseWal::WAL::Entry.new(key, edit))
    writer.getLength
  end
  writer.close
  ends
end

seen = { 'plain' => false, 'compressed' => true }.map do |name, is_compressed|
  conf = HBASE.HBaseConfiguration.create
  conf.setBoolean('hbase.unsafe.stream.capability.enforce', false)
  conf.setBoolean('hbase.regionserver.wal.enablecompression', is_compressed)
  ends = write_wal(conf, org.apache.hadoop.fs.Path.new("file://#{folder}/#{name}.1"), 4)
  whole = File.binread("#{folder}/#{name}.1")
  replica = "#{folder}/#{name}-replica.1"
  position = 0
  # The third length is in the middle of an entry.
  positions = [ends[2], ends[1], ends[1] + 5, ends[2], ends[3]].map do |length|
    File.binwrite(replica, whole[0, length])
    told = Java::Temporalhbase::BulkLoads.read(conf, "file://#{replica}", position) { nil }
    position = TemporalHBase::Json.parse(told)['position']
  end
  [name, positions.map { |at| ends.index(at) + 1 }]
end
puts TemporalHBase::Json.dump(seen.to_h)
