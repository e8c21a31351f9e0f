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

# What each kind of call comes to for a new client that gives up soon: ok, held, readonly, or the text of another error.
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
  text.include?('is held by a cutover') ? 'held' : text[0, 300]
end
