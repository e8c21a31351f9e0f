# More commands for plain-client.rb, with which a test damages a hold, and tries each way of writing.

def hdfs_path(path)
  org.apache.hadoop.fs.Path.new(path)
end

def hdfs
  hdfs_path('/').getFileSystem(plain_connection.getConfiguration)
end

def overwrite_file(path, text)
  hdfs.create(hdfs_path(path), true).tap { |file| file.write(text.to_java_bytes) }.close
end

def upload(from, to)
  hdfs.copyFromLocalFile(hdfs_path(from), hdfs_path(to))
end

# A connection that is not redirected.
def connect_to_source_itself
  conf = org.apache.hadoop.hbase.HBaseConfiguration.create
  conf.set('hbase.client.rpc.codec', 'org.apache.hadoop.hbase.codec.KeyValueCodecWithTags')
  org.apache.hadoop.hbase.client.ConnectionFactory.createConnection(conf)
end

# All later commands of plain-client.rb then see the source's own regions and rows.
def stay_on_source
  @plain_connection = connect_to_source_itself
end

# As if the shell had last used the table before the mark.
def cache_regions_of_source(name, connection = plain_connection)
  connection.clearRegionLocationCache
  own = connect_to_source_itself
  own.getRegionLocator(table_name(name)).getAllRegionLocations.each do |location|
    connection.cacheLocation(table_name(name), org.apache.hadoop.hbase.RegionLocations.new(java.util.ArrayList.new([location])))
  end
ensure
  own&.close
end

def region_at(name, key)
  regions(name).find { |region| region.containsRow(key.to_java_bytes) }
end

def merge_at(name, lower_key, upper_key)
  names = [lower_key, upper_key].map { |key| region_at(name, key).getEncodedNameAsBytes }
  plain_admin.mergeRegionsAsync(names[0], names[1], false).get
end

def move_at(name, key)
  from = plain_connection.getRegionLocator(table_name(name)).getRegionLocation(key.to_java_bytes, true)
  plain_admin.move(from.getRegion.getEncodedNameAsBytes, plain_admin.getRegionServers.find { |one| one != from.getServerName })
end

def export_snapshot(snapshot, root)
  words = ['-snapshot', snapshot, '-copy-to', root].to_java(:string)
  tool = org.apache.hadoop.hbase.snapshot.ExportSnapshot.new
  org.apache.hadoop.util.ToolRunner.run(org.apache.hadoop.hbase.HBaseConfiguration.create, tool, words)
end

# Each hook that uses this class then meets a NoClassDefFoundError.
def remove_class(jar, name)
  from = java.util.zip.ZipInputStream.new(java.io.ByteArrayInputStream.new(hdfs.open(hdfs_path(jar)).readAllBytes))
  to = java.util.zip.ZipOutputStream.new(hdfs.create(hdfs_path(jar), true))
  while (entry = from.getNextEntry)
    next if entry.getName.end_with?("/#{name}.class")
    to.putNextEntry(java.util.zip.ZipEntry.new(entry.getName))
    from.transferTo(to)
  end
  to.close
end

def with_impatient_client(name)
  conf = org.apache.hadoop.hbase.HBaseConfiguration.create
  conf.setInt('hbase.client.retries.number', 2)
  conf.setInt('hbase.client.pause', 20)
  connection = org.apache.hadoop.hbase.client.ConnectionFactory.createConnection(conf)
  yield calls_on(connection.getTable(table_name(name)))
ensure
  connection&.close
end

# What each kind of call comes to for a new client that gives up soon: ok, held, readonly, no server, or the text of another error.
def try_calls(name)
  outcomes = with_impatient_client(name) { |calls| calls.map { |kind, call| [kind, outcome_of(call)] } }
  outcomes.group_by(&:last).map { |outcome, pairs| "#{outcome}: #{pairs.map(&:first).join(' ')}" }.join('; ')
end

# The text that the server sends for each row of a batch that it refuses.
def batch_refusal(name)
  with_impatient_client(name) { |calls| calls[:batch].call }
rescue org.apache.hadoop.hbase.client.RetriesExhaustedWithDetailsException => e
  e.getCause(0).getMessage.strip
end

def calls_on(table)
  client = org.apache.hadoop.hbase.client
  row, family, column, counter = %w[r001 d q n].map(&:to_java_bytes)
  put = -> { client.Put.new(row).addColumn(family, column, row) }
  {
    get: -> { table.get(client.Get.new(row)) },
    scan: -> { table.getScanner(client.Scan.new).next },
    put: -> { table.put(put.call) },
    unlogged: -> { table.put(put.call.setDurability(client.Durability::SKIP_WAL)) },
    batch: -> { table.put(java.util.ArrayList.new([put.call])) },
    delete: -> { table.delete(client.Delete.new(counter)) },
    increment: -> { table.incrementColumnValue(row, family, counter, 1) },
    append: -> { table.append(client.Append.new(row).addColumn(family, column, row)) },
    check: -> { table.checkAndMutate(client.CheckAndMutate.newBuilder(row).ifNotExists(family, row).build(put.call)) },
    atomic: -> { table.mutateRow(client.RowMutations.of(java.util.ArrayList.new([put.call]))) }
  }
end

def outcome_of(call)
  call.call
  'ok'
rescue java.io.IOException => e
  text = e.respond_to?(:getExhaustiveDescription) ? e.getExhaustiveDescription : org.apache.hadoop.util.StringUtils.stringifyException(e)
  return 'readonly' if text.include?('is read only')
  return 'no server' if text.include?('No server address listed')
  text.include?('is held by a cutover') ? 'held' : text[0, 300]
end

def list_regions_of(name)
  plain_connection.getRegionLocator(table_name(name)).getStartKeys.size
end

# A single put, before whose second try the client asks whether the table is enabled.
def put_after_move(name, number)
  row = format('r%03d', number).to_java_bytes
  plain_connection.getTable(table_name(name)).put(org.apache.hadoop.hbase.client.Put.new(row).addColumn('d'.to_java_bytes, row, row))
end

# What serial replication reads about the first region, by the same call.
def barriers(name)
  @first_regions ||= {}
  region = (@first_regions[name] ||= regions(name).first).getEncodedNameAsBytes
  found = org.apache.hadoop.hbase.MetaTableAccessor.getReplicationBarrierResult(plain_connection, table_name(name), 'a'.to_java_bytes, region)
  found.getBarriers.to_a.join(' ')
end

def scan_meta(name)
  scan = org.apache.hadoop.hbase.client.Scan.new.setRowPrefixFilter("#{name},".to_java_bytes).addFamily('info'.to_java_bytes)
  plain_connection.getTable(table_name('hbase:meta')).getScanner(scan).map { |row| String.from_java_bytes(row.getRow) }.join(' ')
end

# The error that a client gets from a region of the source.
def refusal_of_source(name)
  conf = org.apache.hadoop.hbase.HBaseConfiguration.create
  conf.setInt('hbase.client.retries.number', 0)
  connection = org.apache.hadoop.hbase.client.ConnectionFactory.createConnection(conf)
  cache_regions_of_source(name, connection)
  connection.getTable(table_name(name)).get(org.apache.hadoop.hbase.client.Get.new('r001'.to_java_bytes))
rescue java.io.IOException => e
  org.apache.hadoop.util.StringUtils.stringifyException(e)
ensure
  connection&.close
end

# Rows of hbase:meta for regions that do not exist. They are enough for look-ups, and two cores could not open so many.
def invent_regions(name, count)
  client = org.apache.hadoop.hbase.client
  accessor = org.apache.hadoop.hbase.MetaTableAccessor
  server = plain_admin.getRegionServers.first
  keys = [''] + (1...count).map { |number| format('r%05d', number) } + ['']
  rows = keys.each_cons(2).map do |start, stop|
    region = client.RegionInfoBuilder.newBuilder(table_name(name)).setStartKey(start.to_java_bytes).setEndKey(stop.to_java_bytes).build
    accessor.addLocation(accessor.makePutFromRegionInfo(region, java.lang.System.currentTimeMillis), server, 2, 0)
  end
  plain_connection.getTable(table_name('hbase:meta')).put(java.util.ArrayList.new(rows))
end

# The start key that a look-up without the cache finds.
def look_up(name, key)
  String.from_java_bytes(plain_connection.getRegionLocator(table_name(name)).getRegionLocation(key.to_java_bytes, true).getRegion.getStartKey)
end
