# The clients of a table that is migrated, and its earlier trial on the target. It is loaded after lives.rb.

# A client that gives up within seconds, so that a fence shows as an error.
def impatient_conf
  conf = org.apache.hadoop.hbase.HBaseConfiguration.create(plain_connection.getConfiguration)
  { 'hbase.client.retries.number' => 6, 'hbase.client.pause' => 200, 'hbase.bulkload.retries.number' => 3 }.each do |key, value|
    conf.setInt(key, value)
  end
  conf
end

# It stays open, and keeps the locations of regions as an application does.
CLIENT_CONNECTION = client.ConnectionFactory.createConnection(impatient_conf)

def parse_column(column)
  column.split(%r{[/:]}).map(&:to_java_bytes)
end

def to_mutation(operation, column, durability, value = nil)
  row, family, qualifier = parse_column(column)
  mutation = case operation
             when 'put' then client.Put.new(row).addColumn(family, qualifier, value.to_java_bytes)
             when 'delete' then client.Delete.new(row).addColumns(family, qualifier)
             when 'increment' then client.Increment.new(row).addColumn(family, qualifier, value.to_i)
             end
  mutation.setDurability(client.Durability.valueOf(durability))
end

# One call with writes such as `put r011/a:q SKIP_WAL value`, which commas separate.
def client_writes(name, text)
  writes = text.split(', ').map(&:split)
  operation, column, _durability, value = writes.first
  return load_cell(name, [*parse_column(column), now_ms, value.to_java_bytes], impatient_conf) if operation == 'load'

  mutations = writes.map { |words| to_mutation(*words) }
  table = CLIENT_CONNECTION.getTable(table_name(name))
  mutations.one? ? table.send(operation, mutations.first) : table.batch(java.util.ArrayList.new(mutations), java.lang.Object[mutations.size].new)
ensure
  table&.close
end

def client_reads(name, column)
  row, family, qualifier = parse_column(column)
  table = CLIENT_CONNECTION.getTable(table_name(name))
  value = table.get(client.Get.new(row).addColumn(family, qualifier)).getValue(family, qualifier)
  value ? printable(value) : 'absent'
ensure
  table&.close
end

# The columns in a run's export of writes on the target, as `row/family:qualifier`.
def exported_columns(folder)
  lines = root_files.listStatus(org.apache.hadoop.fs.Path.new(folder)).flat_map { |file| root_files.open(file.getPath).to_io.readlines }
  JSON.generate(lines.map { |line| JSON.parse(line) }.map { |cell| "#{cell['key']}/#{cell['family']}:#{[cell['qualifier']].pack('H*')}" })
end

# A snapshot of a table that has never flushed has no files, so its folder is all that ExportSnapshot would copy.
def send_empty_snapshot(name, taken, other_root)
  snapshot name, taken, { 'SKIP_FLUSH' => true }
  raise 'the table has files' unless store_files_of(name, '*/?/*').empty?

  from, to = [root_folder, other_root].map { |root| org.apache.hadoop.fs.Path.new("#{root}/.hbase-snapshot/#{taken}") }
  conf = plain_connection.getConfiguration
  org.apache.hadoop.fs.FileUtil.copy(root_files, from, to.getFileSystem(conf), to, false, conf)
  delete_snapshot taken
end

# The clone has the region names that the migrated table will have, and gets higher sequence IDs than the source has. The
# unflushed rows of another table keep its WALs on each server (HB131).
def try_and_drop(name, taken)
  keeper = "#{name.sub(':t', ':k')}_keeper"
  create keeper, 'd', { 'SPLITS' => %w[r020 r040 r060] }
  clone_snapshot taken, name
  put_rows keeper, 1..90, 'unflushed'
  rows = [5, 35, 55, 85, 99].map { |number| to_mutation('put', format('r%03d/a:q', number), 'ASYNC_WAL', 'trial') }
  write_to(name) { |table| 200.times { table.put(java.util.ArrayList.new(rows)) } }
  remove_table name
  delete_snapshot taken
end

def wait_for_recovery
  sleep 0.5 while recovering? || !plain_admin.getClusterMetrics.getRegionStatesInTransition.isEmpty
end
