# Creates tables of many store files, each with one cell, and leaves them disabled.
# Usage: hbase org.jruby.Main spread-files.rb NAMESPACE FILES_OF_TABLE…
require 'java'

HB = org.apache.hadoop.hbase
FILES_OF_A_REGION = 100
FAMILY = 'a'.to_java_bytes
CONF = HB.HBaseConfiguration.create

def create(admin, table, regions)
  family = HB.client.ColumnFamilyDescriptorBuilder.of(FAMILY)
  descriptor = HB.client.TableDescriptorBuilder.newBuilder(table).setColumnFamily(family).setCompactionEnabled(false).build
  splits = (1...regions).map { |at| format('%05d', at).to_java_bytes }
  splits.empty? ? admin.createTable(descriptor) : admin.createTable(descriptor, splits.to_java(Java::byte[]))
  admin.disableTable(table)
end

def write_file(folder, row)
  path = org.apache.hadoop.fs.Path.new(folder, java.util.UUID.randomUUID.to_s.delete('-'))
  writer = HB.regionserver.StoreFileWriter::Builder.new(CONF, HB.io.hfile.CacheConfig::DISABLED, path.getFileSystem(CONF))
             .withFilePath(path).withFileContext(HB.io.hfile.HFileContextBuilder.new.build).build
  writer.append(HB.KeyValue.new(row.to_java_bytes, FAMILY, FAMILY, 1, row.to_java_bytes))
  writer.appendMetadata(1, false)
  writer.close
end

namespace, *counts = ARGV
connection = HB.client.ConnectionFactory.createConnection(CONF)
admin = connection.getAdmin
admin.createNamespace(HB.NamespaceDescriptor.create(namespace).build)
wanted = Queue.new
counts.map(&:to_i).each_with_index do |count, number|
  table = HB.TableName.valueOf(namespace, "t#{number}")
  create(admin, table, (count + FILES_OF_A_REGION - 1) / FILES_OF_A_REGION)
  regions = admin.getRegions(table).sort_by { |region| String.from_java_bytes(region.getStartKey) }
  count.times do |at|
    folder = "#{CONF.get('hbase.rootdir')}/data/#{namespace}/t#{number}/#{regions[at / FILES_OF_A_REGION].getEncodedName}/a"
    wanted << [folder, format('%05d-%d', at / FILES_OF_A_REGION, at)]
  end
end
wanted.close
writers = Array.new(8) do
  Thread.new do
    while (file = wanted.pop)
      write_file(*file)
    end
  end
end
writers.each(&:join)
connection.close
