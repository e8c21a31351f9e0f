# Runs in HBase's shell, and shares no code with the product. Each line of its input has a number and a command, which runs in a
# thread of its own. The answer is a line that begins with ANSWER or ERROR and that number.
require 'digest'

def plain_connection
  @plain_connection ||= org.apache.hadoop.hbase.client.ConnectionFactory.createConnection
end

def plain_admin
  @plain_admin ||= plain_connection.getAdmin
end

def table_name(name)
  org.apache.hadoop.hbase.TableName.valueOf(name)
end

# Puts the rows r001 and so on, with `value` and their number in the column q.
def fill(name, family, numbers, value = 'v', time_ms = nil)
  puts_list = numbers.map do |number|
    one = org.apache.hadoop.hbase.client.Put.new(format('r%03d', number).to_java_bytes)
    one.addColumn(family.to_java_bytes, 'q'.to_java_bytes, time_ms || java.lang.Long::MAX_VALUE, "#{value}#{number}".to_java_bytes)
  end
  plain_connection.getTable(table_name(name)).put(java.util.ArrayList.new(puts_list))
end

def fill_without_wal(name, numbers)
  put_with_durability(name, numbers) { 'SKIP_WAL' }
end

# One batch, in which the rows with odd numbers skip the WAL.
def fill_half_without_wal(name, numbers)
  put_with_durability(name, numbers) { |number| number.odd? ? 'SKIP_WAL' : 'USE_DEFAULT' }
end

def put_with_durability(name, numbers)
  client = org.apache.hadoop.hbase.client
  puts_list = numbers.map do |number|
    one = client.Put.new(format('r%03d', number).to_java_bytes).setDurability(client.Durability.valueOf(yield(number)))
    one.addColumn('d'.to_java_bytes, 'q'.to_java_bytes, "v#{number}".to_java_bytes)
  end
  plain_connection.getTable(table_name(name)).put(java.util.ArrayList.new(puts_list))
end

# Deletes these rows up to that time.
def delete_rows(name, numbers, time_ms)
  deletes = numbers.map { |number| org.apache.hadoop.hbase.client.Delete.new(format('r%03d', number).to_java_bytes, time_ms) }
  plain_connection.getTable(table_name(name)).delete(java.util.ArrayList.new(deletes))
end

# Flushes a table of one region, and returns when a major compaction has rewritten its files.
def compact_wholly(name)
  flush_regions name
  before = store_files(name).map(&:getName)
  plain_admin.majorCompact(table_name(name))
  sleep 0.2 while (store_files(name).map(&:getName) - before).empty? || plain_admin.getCompactionState(table_name(name)).to_s != 'NONE'
end

# A region gets a higher number each time that it opens.
def open_numbers(name)
  locator = plain_connection.getRegionLocator(table_name(name))
  regions(name).map { |region| locator.getRegionLocation(region.getStartKey, true).getSeqNum }.join(' ')
end

# Every visible version of every cell, read one at a time.
def cells(name)
  scan = org.apache.hadoop.hbase.client.Scan.new.readAllVersions.setBatch(1)
  plain_connection.getTable(table_name(name)).getScanner(scan).map do |result|
    cell = result.rawCells.first
    parts = %w[cloneRow cloneFamily cloneQualifier cloneValue].map { |part| String.from_java_bytes(org.apache.hadoop.hbase.CellUtil.send(part, cell)) }
    parts[3] = Digest::MD5.hexdigest(parts[3]) if parts[3].size > 32
    "#{parts[0]}/#{parts[1]}:#{parts[2]}/#{cell.getTimestamp}=#{parts[3]}"
  end.join(' ')
end

# For a look at a table that a run has disabled, since its clients have left.
def while_enabled(name)
  raise "#{name} is not disabled" unless plain_admin.isTableDisabled(table_name(name))
  plain_admin.enableTable(table_name(name))
  begin
    yield
  ensure
    plain_admin.disableTable(table_name(name))
  end
end

# The row and the tags of each cell that has any. Only this codec brings them to a client.
def tags(name)
  conf = org.apache.hadoop.hbase.HBaseConfiguration.create
  conf.set('hbase.client.rpc.codec', 'org.apache.hadoop.hbase.codec.KeyValueCodecWithTags')
  connection = org.apache.hadoop.hbase.client.ConnectionFactory.createConnection(conf)
  found = connection.getTable(table_name(name)).getScanner(org.apache.hadoop.hbase.client.Scan.new.readAllVersions).flat_map { |row| row.rawCells.to_a }
  bytes = org.apache.hadoop.hbase.util.Bytes
  found.reject { |cell| cell.getTagsLength.zero? }.map do |cell|
    "#{bytes.toString(org.apache.hadoop.hbase.CellUtil.cloneRow(cell))}=#{bytes.toHex(cell.getTagsArray, cell.getTagsOffset, cell.getTagsLength)}"
  end.join(' ')
ensure
  connection&.close
end

# Answers the URI of an empty jar at that path of the cluster's file system.
def put_jar(path)
  jar = org.apache.hadoop.fs.Path.new(path)
  files = jar.getFileSystem(plain_connection.getConfiguration)
  java.util.jar.JarOutputStream.new(files.create(jar), java.util.jar.Manifest.new).close
  files.makeQualified(jar).to_s
end

# As `alter` does it, but without the second for which that command sleeps afterwards.
def set_read_only(name, value)
  builder = org.apache.hadoop.hbase.client.TableDescriptorBuilder.newBuilder(plain_admin.getDescriptor(table_name(name)))
  plain_admin.modifyTable(builder.setReadOnly(value).build)
end

def setting(name, key)
  plain_admin.getDescriptor(table_name(name)).getValue(key)
end

# Each change of a table writes its descriptor to a file with the next number.
def count_descriptors(name)
  store_files_of(name, '.tabledesc/.tableinfo.*').map { |path| path.getName.split('.')[2].to_i }.max
end

# Bulk-loads one file with these rows of the family d. HBase splits it by the regions.
def load_rows(name, numbers, value)
  conf = plain_connection.getConfiguration
  hfile = org.apache.hadoop.hbase.io.hfile
  folder = org.apache.hadoop.fs.Path.new("/loads/#{java.util.UUID.randomUUID}")
  writer = hfile.HFile.getWriterFactory(conf, hfile.CacheConfig.new(conf))
                .withPath(folder.getFileSystem(conf), org.apache.hadoop.fs.Path.new("#{folder}/d/cells"))
                .withFileContext(hfile.HFileContextBuilder.new.build).create
  time_ms = java.lang.System.currentTimeMillis
  numbers.each do |number|
    row, family, qualifier = [format('r%03d', number), 'd', 'loaded'].map(&:to_java_bytes)
    writer.append(org.apache.hadoop.hbase.KeyValue.new(row, family, qualifier, time_ms, value.to_java_bytes))
  end
  writer.close
  org.apache.hadoop.hbase.tool.BulkLoadHFiles.create(conf).bulkLoad(table_name(name), folder).size
end

def regions(name)
  plain_admin.getRegions(table_name(name)).sort_by { |region| String.from_java_bytes(region.getStartKey) }
end

def primary_regions(name)
  regions(name).select { |region| region.getReplicaId.zero? }
end

# A master of 2.4 refuses the flush of a table while it flushes another one.
def flush_regions(name)
  primary_regions(name).each { |region| plain_admin.flushRegion(region.getRegionName) }
end

def borders(name)
  regions(name).map { |region| [region.getStartKey, region.getEndKey].map { |key| String.from_java_bytes(key) }.join('..') }.join(' ')
end

def merge_first_regions(name)
  names = regions(name).first(2).map { |region| region.getEncodedNameAsBytes }
  plain_admin.mergeRegionsAsync(names[0], names[1], false).get
end

# For a table of 16 regions whose keys begin with two hexadecimal digits. Each of them is split once.
def split_another_region(name)
  starts = regions(name).map { |region| String.from_java_bytes(region.getStartKey) }
  row = (0..15).map { |digit| format('%x8', digit) }.find { |key| !starts.include?(key) }&.to_java_bytes
  plain_admin.splitRegionAsync(regions(name).find { |region| region.containsRow(row) }.getRegionName, row).get if row
rescue java.util.concurrent.ExecutionException, java.io.IOException => e
  # A snapshot or a change of the schema has the table.
  e.message
end

def split_at(name, key)
  row = key.to_java_bytes
  plain_admin.splitRegionAsync(regions(name).find { |region| region.containsRow(row) }.getRegionName, row).get
end

def truncate_first_region(name)
  plain_admin.truncateRegion(regions(name).first.getRegionName)
end

# For a table of one region.
def move_to_other_server(name)
  place = plain_connection.getRegionLocator(table_name(name)).getRegionLocation(''.to_java_bytes, true)
  other = plain_admin.getRegionServers.find { |server| server != place.getServerName }
  plain_admin.move(place.getRegion.getEncodedNameAsBytes, other)
end

def reopen_regions(name)
  regions(name).map { |region| region.getEncodedName }.each do |region|
    unassign region
    assign region
  end
end

# The paths of the files of the family d.
def store_files(name, pattern = '*')
  store_files_of name, "*/d/#{pattern}"
end

def store_files_of(name, pattern)
  list_files "#{plain_connection.getConfiguration.get('hbase.rootdir')}/data/#{name.sub(':', '/')}/#{pattern}"
end

def list_files(pattern)
  files = org.apache.hadoop.fs.Path.new(pattern)
  files.getFileSystem(plain_connection.getConfiguration).globStatus(files).map { |file| file.getPath }
end

# Rewrites the one file that has this text, so that its length, its time and the storage's own checksums show nothing.
def change_bytes(pattern, text, other)
  files = org.apache.hadoop.fs.Path.new(pattern).getFileSystem(plain_connection.getConfiguration)
  contents = list_files(pattern).map { |path| [path, String.from_java_bytes(files.open(path).readAllBytes)] }
  path, bytes = contents.find { |_path, content| content.include?(text) }
  modified_ms = files.getFileStatus(path).getModificationTime
  files.create(path).tap { |out| out.write(bytes.sub(text) { other }.to_java_bytes) }.close
  files.setTimes(path, modified_ms, -1)
end

# How the files of the family d are written, but for links to those of a snapshot.
def file_formats(name)
  conf = plain_connection.getConfiguration
  store_files(name).reject { |path| path.getName.include?('=') }.map do |path|
    reader = org.apache.hadoop.hbase.io.hfile.HFile.createReader(path.getFileSystem(conf), path, conf)
    "#{reader.getTrailer.getCompressionCodec}/#{reader.getDataBlockEncoding}".tap { reader.close }
  end.uniq.sort.join(' ')
end

def count_store_files(name, pattern)
  store_files(name, pattern).size
end

def copy_store_file(from_table, to_table)
  conf = plain_connection.getConfiguration
  from = store_files(from_table).first
  files = from.getFileSystem(conf)
  org.apache.hadoop.fs.FileUtil.copy(files, from, files, store_files(to_table).first.getParent, false, conf)
end

def move_file(from, to)
  paths = [from, to].map { |path| org.apache.hadoop.fs.Path.new(path.to_s) }
  raise "#{from} was not moved" unless paths.first.getFileSystem(plain_connection.getConfiguration).rename(*paths)
end

# A reference is named after its file and the region that it was split from.
def count_references(name)
  count_store_files name, '[0-9a-z]*.*'
end

# A link is named after the table, the region and the file that it stands for.
def count_links(name)
  count_store_files name, '*=*'
end

# A region keeps its compacted files in its folder until it closes, or for two minutes.
def close_compacted_files(name)
  sleep 0.2 until plain_admin.getCompactionState(table_name(name)).to_s == 'NONE'
  disable name
  enable name
end

def remove_archived_files(name)
  conf = plain_connection.getConfiguration
  folder = org.apache.hadoop.fs.Path.new("#{conf.get('hbase.rootdir')}/archive/data/#{name.sub(':', '/')}")
  raise "#{folder} was not removed" unless folder.getFileSystem(conf).delete(folder, true)
end

def count_rows(name)
  scan = org.apache.hadoop.hbase.client.Scan.new.setFilter(org.apache.hadoop.hbase.filter.KeyOnlyFilter.new)
  plain_connection.getTable(table_name(name)).getScanner(scan).count
end

# The number of cells and their digest, for a table that is too large to print.
def digest_cells(name)
  digest = java.security.MessageDigest.getInstance('SHA-256')
  count = 0
  plain_connection.getTable(table_name(name)).getScanner(org.apache.hadoop.hbase.client.Scan.new.setCaching(100)).each do |result|
    result.rawCells.each do |cell|
      count += 1
      digest.update("#{org.apache.hadoop.hbase.CellUtil.getCellKeyAsString(cell).sub(%r{/seqid=.*}, '')} ".to_java_bytes)
      digest.update(cell.getValueArray, cell.getValueOffset, cell.getValueLength)
    end
  end
  "#{count} #{org.apache.hadoop.hbase.util.Bytes.toHex(digest.digest)}"
end

# As `host:port`.
def last_server
  plain_admin.getRegionServers.map { |server| server.getAddress.toString }.max
end

# When the live server at `host:port` has started, or nothing.
def start_code(address)
  plain_admin.getRegionServers.select { |server| server.getAddress.toString == address }.map(&:getStartcode).max
end

# Whether the master is still reassigning the regions of a server that has gone.
def recovering?
  procedures = Java::OrgApacheHbaseThirdpartyComGoogleGson::JsonParser.new.parse(plain_admin.getProcedures).getAsJsonArray.map(&:getAsJsonObject)
  procedures.any? { |one| one.get('className').getAsString.end_with?('ServerCrashProcedure') && one.get('state').getAsString != 'SUCCESS' }
end

# Leaves a WAL in the folder, and dates both to 2017.
def leave_wal(folder)
  wal = org.apache.hadoop.fs.Path.new(folder, 'gone.1500000000000')
  files = wal.getFileSystem(plain_connection.getConfiguration)
  files.create(wal).close
  [wal, wal.getParent].each { |path| files.setTimes(path, 1_500_000_000_000, -1) }
end

def family(name, wanted)
  found = plain_admin.getDescriptor(table_name(name)).getColumnFamily(wanted.to_java_bytes)
  "TTL #{found.getTimeToLive}, VERSIONS #{found.getMaxVersions}, #{found.getCompressionType}"
end

# The replication queues of dead servers, before and after another server has claimed them. Those of a disabled peer stay.
def left_queues
  conf = plain_connection.getConfiguration
  @plain_watcher ||= org.apache.hadoop.hbase.zookeeper.ZKWatcher.new(conf, 'plain-client', nil)
  storage = org.apache.hadoop.hbase.replication.ReplicationStorageFactory.getReplicationQueueStorage(@plain_watcher, conf)
  live = plain_admin.getClusterMetrics.getLiveServerMetrics.keySet
  enabled = plain_admin.listReplicationPeers.select(&:isEnabled).map(&:getPeerId)
  left = storage.getListOfReplicators.flat_map do |server|
    storage.getAllQueues(server).select { |queue| queue.include?('-') || !live.contains(server) }
  end
  left.select { |queue| enabled.include?(queue.split('-').first) }.join(' ')
end

def answer(command)
  ['ANSWER', instance_eval(command).to_s]
rescue StandardError, SyntaxError, java.lang.Throwable => e
  ['ERROR', "#{e.class}: #{e.message}"]
end

$stdin.each_line do |line|
  Thread.new(*line.split(' ', 2)) do |number, command|
    kind, text = answer(command)
    $stdout.write "\n#{kind} #{number} #{text.tr("\r\n", '  ')}\n"
    $stdout.flush
  end
end
exit 0
