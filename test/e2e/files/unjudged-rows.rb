# Further commands for plain-client.rb, after plant-faults.rb: rows that a compare could leave out. All are in the family d.

# A cell with any timestamp: a put would replace the largest one by the present time.
def to_cell(row, qualifier, time, value = 'v')
  org.apache.hadoop.hbase.KeyValue.new(*[row, 'd', qualifier].map(&:to_java_bytes), time, value.to_java_bytes)
end

def load_cells(name, cells)
  conf = plain_connection.getConfiguration
  folder = FS::Path.new("/loads/#{java.util.UUID.randomUUID}")
  hfile = org.apache.hadoop.hbase.io.hfile
  writer = org.apache.hadoop.hbase.regionserver.StoreFileWriter::Builder.new(conf, hfile.CacheConfig.new(conf), file_system)
                .withFilePath(FS::Path.new("#{folder}/d/cells")).withFileContext(hfile.HFileContextBuilder.new.build).build
  cells.each { |cell| writer.append(cell) }
  writer.appendTrackedTimestampsToMetadata
  writer.close
  org.apache.hadoop.hbase.tool.BulkLoadHFiles.create(conf).bulkLoad(table_name(name), folder).size
end

def row_keys(numbers)
  numbers.map { |number| format('r%03d', number).to_java_bytes }
end

def send_batch(name, mutations)
  results = java.lang.Object[mutations.size].new
  plain_connection.getTable(table_name(name)).batch(java.util.ArrayList.new(mutations), results)
  results
end

def to_column_puts(numbers, qualifier, time, value)
  row_keys(numbers).map { |row| PLAIN::Put.new(row).addColumn('d'.to_java_bytes, qualifier.to_java_bytes, time, value.to_java_bytes) }
end

# Puts a column without a name into these rows, and flushes it unless it is told not to.
def put_unnamed(name, numbers, time, flushes = true)
  send_batch name, to_column_puts(numbers, '', time, 'unnamed')
  flush_regions name if flushes
end

def flush_deletes(name, numbers, time)
  send_batch(name, row_keys(numbers).map { |row| PLAIN::Delete.new(row, time) })
  flush_regions name
end

def clone_table(name, as)
  snapshot name, as.tr(':', '_')
  clone_snapshot as.tr(':', '_'), as
  delete_snapshot as.tr(':', '_')
end

# Tells the NameNode what a DataNode tells it when it has found a rotten block.
def report_corrupt(name)
  client = file_system.getClient
  blocks = client.getLocatedBlocks(store_files(name).first.toUri.getPath, 0).getLocatedBlocks
  client.reportBadBlocks(blocks.to_a.to_java(org.apache.hadoop.hdfs.protocol.LocatedBlock))
end

# Until `stop_writer`, twenty rows of each table get a put and an increment, many times a second. The table `follower` gets the cells of
# the first one three seconds later, as from a peer that lags.
def start_writer(names, follower = nil)
  $is_writing = true
  $writer = Thread.new do
    lagging = []
    while $is_writing
      written = names.map { |name| write_hot_rows(name) }
      lagging << [Time.now + 3, written.first] if follower
      send_batch follower, lagging.shift.last while lagging.any? && lagging.first.first < Time.now
      sleep 0.02
    end
    lagging.each { |_, puts_list| send_batch follower, puts_list }
  end
end

# Answers the puts that would replicate these writes.
def write_hot_rows(name)
  puts_list = to_column_puts(1..20, 'hot', java.lang.System.currentTimeMillis, rand.to_s)
  increments = row_keys(1..20).map { |row| PLAIN::Increment.new(row).addColumn('d'.to_java_bytes, 'count'.to_java_bytes, 1) }
  counted = send_batch(name, puts_list + increments).to_a.last(20)
  puts_list + counted.map { |result| PLAIN::Put.new(result.getRow).add(result.rawCells.first) }
end

def stop_writer
  $is_writing = false
  $writer&.join
end

def count_cells(name)
  cells(name).split(' ').size
end
