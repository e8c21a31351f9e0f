# Writes WALs with HBase's own writer.

# HBase's classes, by the names of this line.
module Line
  HB = Java::OrgApacheHadoopHbase
  IS_OLD = !TemporalHBase.java_class?('org.apache.hadoop.hbase.wal.WALKeyImpl')
  KEY = IS_OLD ? Java::OrgApacheHadoopHbaseWal::WALKey : Java::OrgApacheHadoopHbaseWal::WALKeyImpl
  EDIT = IS_OLD ? Java::OrgApacheHadoopHbaseRegionserverWal::WALEdit : Java::OrgApacheHadoopHbaseWal::WALEdit
  PROTOS = (IS_OLD ? 'org.apache.hadoop.hbase' : 'org.apache.hadoop.hbase.shaded') + '.protobuf.generated.WALProtos$'
  BYTES = IS_OLD ? 'com.google.protobuf.ByteString' : 'org.apache.hbase.thirdparty.com.google.protobuf.ByteString'

  def self.proto(name, fields)
    builder = JavaUtilities.get_proxy_class(PROTOS + name).newBuilder
    fields.each { |field, value| builder.send(field, value) }
    builder.build
  end

  def self.bytes(text)
    JavaUtilities.get_proxy_class(BYTES).copyFromUtf8(text)
  end
end

class Writing
  REGION = '0123456789abcdef0123456789abcdef'

  attr_writer :region

  def initialize(conf, path)
    @region = REGION
    @writer = Java::OrgApacheHadoopHbaseWal::WALFactory.createWALWriter(path.getFileSystem(conf), path, conf)
    @at = 1_700_000_000_000
  end

  def next_at(at_ms)
    @at = at_ms - 10
  end

  def append(table, edit, clusters = [])
    @at += 10
    ids = java.util.ArrayList.new(clusters)
    name = Line::HB::TableName.valueOf(table)
    key = Line::KEY.new(@region.to_java_bytes, name, @at % 1000, @at, ids, 0, 0, nil)
    @writer.append(Java::OrgApacheHadoopHbaseWal::WAL::Entry.new(key, edit))
  end

  def put(table, rows, clusters = [])
    edit = Line::EDIT.new
    rows.each { |row| edit.add(Line::HB::KeyValue.new(row.to_java_bytes, 'a'.to_java_bytes, 'q'.to_java_bytes, 5, 'v'.to_java_bytes)) }
    append(table, edit, clusters)
  end

  def region_event(table, kind)
    types = JavaUtilities.get_proxy_class(Line::PROTOS + 'RegionEventDescriptor$EventType')
    event = Line.proto('RegionEventDescriptor', [['setEventType', types.valueOf(kind)], ['setTableName', Line.bytes(table)],
                                                 ['setEncodedRegionName', Line.bytes(REGION)], ['setLogSequenceNumber', 1]])
    append(table, Line::EDIT.createRegionEventWALEdit(info(table), event))
  end

  def bulk_load(table, files_by_family)
    stores = files_by_family.map do |family, files|
      fields = [['setFamilyName', Line.bytes(family)], ['setStoreHomeDir', family]] + files.map { |file| ['addStoreFile', file] }
      ['addStores', Line.proto('StoreDescriptor', fields)]
    end
    name = table_name(table)
    fields = [['setTableName', name], ['setEncodedRegionName', Line.bytes(REGION)], ['setBulkloadSeqNum', 7]]
    append(table, Line::EDIT.createBulkLoadEvent(info(table), Line.proto('BulkLoadDescriptor', fields + stores)))
  end

  def compaction(table)
    fields = [['setTableName', Line.bytes(table)], ['setEncodedRegionName', Line.bytes(REGION)],
              ['setFamilyName', Line.bytes('a')], ['addCompactionInput', 'x'], ['addCompactionOutput', 'y'], ['setStoreHomeDir', 'a']]
    append(table, Line::EDIT.createCompaction(info(table), Line.proto('CompactionDescriptor', fields)))
  end

  def close
    @writer.close
  end

  private

  def info(table)
    Line::HB::HRegionInfo.new(Line::HB::TableName.valueOf(table))
  end

  def table_name(table)
    namespace, qualifier = table.split(':')
    package = Line::PROTOS.sub('WALProtos$', '')
    names = %w[HBaseProtos TableProtos].map { |outer| "#{package}#{outer}$TableName" }
    names = names.select { |name| TemporalHBase.java_class?(name) }
    JavaUtilities.get_proxy_class(names[0]).newBuilder.setNamespace(Line.bytes(namespace)).setQualifier(Line.bytes(qualifier)).build
  end
end

# By HBase's own reader, one entry after the other.
def each_entry(conf, path)
  factory = Java::OrgApacheHadoopHbaseWal::WALFactory
  open = factory.respond_to?(:createStreamReader) ? :createStreamReader : :createReader
  reader = factory.send(open, path.getFileSystem(conf), path, conf)
  while (entry = reader.next)
    yield entry.getKey, entry.getEdit
  end
rescue Java::JavaIo::EOFException
  nil
ensure
  reader.close if reader
end
