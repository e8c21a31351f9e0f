# Further commands for plain-client.rb: faults that no WAL shows, or that replication passes over. All are in the family d.
PLAIN = Java::OrgApacheHadoopHbaseClient
FS = Java::OrgApacheHadoopFs

def to_put(row, value, time = java.lang.Long::MAX_VALUE)
  PLAIN::Put.new(row.to_java_bytes).addColumn('d'.to_java_bytes, 'q'.to_java_bytes, time, value.to_java_bytes)
end

def to_delete(row, time = java.lang.Long::MAX_VALUE)
  PLAIN::Delete.new(row.to_java_bytes).addColumns('d'.to_java_bytes, 'q'.to_java_bytes, time)
end

def to_delete_version(row, time)
  PLAIN::Delete.new(row.to_java_bytes).addColumn('d'.to_java_bytes, 'q'.to_java_bytes, time)
end

def mutate(name, mutation)
  table = plain_connection.getTable(table_name(name))
  mutation.is_a?(PLAIN::Put) ? table.put(mutation) : table.delete(mutation)
end

def unlogged(name, mutation)
  mutate name, mutation.setDurability(PLAIN::Durability::SKIP_WAL)
end

# It is logged as if it had come from the target, so replication does not ship it there.
def unshipped(name, mutation)
  mutate name, mutation.setClusterIds([java.util.UUID.fromString($target_id)])
end

def roll_wals
  plain_admin.getRegionServers.each { |server| plain_admin.rollWALWriter(server) }
end

def region_of(name, row)
  regions(name).find { |region| region.containsRow(row.to_java_bytes) }
end

def reopen_region(name, row)
  region = region_of(name, row).getEncodedName
  unassign region
  yield if block_given?
  assign region
end

def wait_for(what)
  deadline = Time.now + 60
  sleep 0.2 until yield || Time.now > deadline
  raise "timed out waiting for #{what}" unless yield
end

def compact_to(name, files)
  flush_regions name
  compact name
  wait_for("#{files} files of #{name}") { count_open_files(name) == files }
end

def count_open_files(name)
  plain_admin.getRegionServers.flat_map { |server| plain_admin.getRegionMetrics(server, table_name(name)).to_a }.map(&:getStoreFileCount).sum
end

def compact_region(name, row)
  region = region_of(name, row).getRegionName
  plain_admin.flushRegion(region)
  before = plain_admin.getLastMajorCompactionTimestampForRegion(region)
  plain_admin.majorCompactRegion(region)
  wait_for("the compaction of #{name}") { plain_admin.getLastMajorCompactionTimestampForRegion(region) != before }
end

def file_system
  FS::Path.new(plain_connection.getConfiguration.get('hbase.rootdir')).getFileSystem(plain_connection.getConfiguration)
end

def read_bytes(path)
  bytes = Java::byte[file_system.getFileStatus(path).getLen].new
  file_system.open(path).tap { |input| input.readFully(0, bytes) }.close
  String.from_java_bytes(bytes)
end

# The store file that has this text, also if a clone reads it from the archive.
def find_file(name, text)
  root = plain_connection.getConfiguration.get('hbase.rootdir')
  found = file_system.globStatus(FS::Path.new("#{root}/{archive/data,data}/#{name.sub(':', '/')}/*/d/[0-9a-f]*")).select(&:isFile)
  found.map(&:getPath).find { |path| read_bytes(path).include?(text) }
end

# Writes that file anew, with one bit of the text flipped if asked for, and with fresh checksums of HDFS.
def rewrite_file(name, row, text, options)
  path = find_file(name, text)
  content = read_bytes(path)
  content[content.index(text)] = (text[0].ord ^ 1).chr if options[:flip]
  type = org.apache.hadoop.util.DataChecksum::Type.valueOf(options[:checksum] || 'CRC32C')
  flags = java.util.EnumSet.of(FS::CreateFlag::CREATE, FS::CreateFlag::OVERWRITE)
  reopen_region(name, row) do
    rights = file_system.getFileStatus(path).getPermission
    output = file_system.create(path, rights, flags, 4096, 1, file_system.getDefaultBlockSize(path), nil, FS::Options::ChecksumOpt.new(type, options[:chunk] || 512))
    output.write(content.to_java_bytes)
    output.close
  end
end

def drop_link(name, row, text)
  link = store_files(name, "*#{find_file(name, text).getName}").first
  reopen_region(name, row) { file_system.delete(link, false) }
end

# Bulk-loads a file that minor compactions leave alone.
def load_excluded(name, cells)
  conf = plain_connection.getConfiguration
  hfile = org.apache.hadoop.hbase.io.hfile
  folder = FS::Path.new("/loads/#{java.util.UUID.randomUUID}")
  writer = org.apache.hadoop.hbase.regionserver.StoreFileWriter::Builder.new(conf, hfile.CacheConfig.new(conf), file_system)
                .withFilePath(FS::Path.new("#{folder}/d/cells")).withFileContext(hfile.HFileContextBuilder.new.withBlockSize(256).build).build
  cells.each { |row, time, value| writer.append(org.apache.hadoop.hbase.KeyValue.new(*[row, 'd', 'q'].map(&:to_java_bytes), time, value.to_java_bytes)) }
  writer.appendFileInfo('EXCLUDE_FROM_MINOR_COMPACTION'.to_java_bytes, org.apache.hadoop.hbase.util.Bytes.toBytes(true))
  writer.appendTrackedTimestampsToMetadata
  writer.close
  org.apache.hadoop.hbase.tool.BulkLoadHFiles.create(conf).bulkLoad(table_name(name), folder).size
end

def count_snapshots(part)
  plain_admin.listSnapshots.count { |snapshot| snapshot.getName.include?(part) }
end
