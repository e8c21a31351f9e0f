# What the events and the judge of `npm run lives` do beyond the commands of HBase's shell. It is loaded into the shell of
# plain-client.rb, and shares no code with the product. Families and regions are chosen by a number, so that each event fits
# whatever the events before it have left.
require 'json'

HOUR_MS = 3_600_000
DAY_MS = 24 * HOUR_MS

def client
  org.apache.hadoop.hbase.client
end

def now_ms
  java.lang.System.currentTimeMillis
end

def printable(bytes)
  org.apache.hadoop.hbase.util.Bytes.toStringBinary(bytes)
end

def row_key(number, suffix = '')
  format('r%03d%s', number, suffix).to_java_bytes
end

def families_of(name)
  plain_admin.getDescriptor(table_name(name)).getColumnFamilies.to_a
end

def family_at(name, index)
  families = families_of(name)
  families[index % families.size]
end

def family_name(name, index)
  family_at(name, index).getNameAsString
end

def region_at(name, index)
  found = primary_regions(name)
  found[index % found.size]
end

# The order of two writes with one timestamp is not kept by replication, so no two writes share a millisecond.
def write_to(name)
  table = plain_connection.getTable(table_name(name))
  yield table
  sleep 0.003
ensure
  table&.close
end

def put_rows(name, numbers, value)
  families = families_of(name).first(3)
  rows = numbers.map do |number|
    families.reduce(client.Put.new(row_key(number))) do |row, family|
      row.addColumn(family.getName, 'q'.to_java_bytes, "#{value}#{number}".to_java_bytes)
    end
  end
  write_to(name) { |table| table.put(java.util.ArrayList.new(rows)) }
end

def put_cell(name, row, family, time_ms, value = 'v')
  cell = client.Put.new(row).addColumn(family.getName, 'q'.to_java_bytes, time_ms, value.to_java_bytes)
  yield cell if block_given?
  write_to(name) { |table| table.put(cell) }
end

# Cells with their own timestamps get rows that no other event deletes: whether a delete marker hides a later put with an
# older timestamp depends on which compactions have run.
def put_dated(name, number, age_ms)
  families_of(name).each { |family| put_cell(name, row_key(number, "-#{age_ms}"), family, now_ms - age_ms) }
end

# A correction with the timestamp of the cell that it corrects, in a later and larger WAL, which WALPlayer would play first.
def put_tied(name, number)
  time_ms = now_ms - HOUR_MS
  put_cell(name, row_key(number, '-tied'), family_at(name, number), time_ms, 'mistaken')
  roll_wals
  sleep 1
  put_cell(name, row_key(number, '-tied'), family_at(name, number), time_ms, 'corrected')
  put_wide_row(name, number, 10, 40_000)
end

def put_unlogged(name, number)
  put_cell(name, row_key(number, '-unlogged'), family_at(name, number), now_ms) { |cell| cell.setDurability(client.Durability::SKIP_WAL) }
end

# Changes a value in the largest file of the table in a backup root, or a byte of its first block if no value can be seen.
def flip_byte(name, root)
  files = org.apache.hadoop.fs.Path.new(root).getFileSystem(plain_connection.getConfiguration)
  path = list_files("#{root}/archive/data/#{name.sub(':', '/')}/*/*/*").max_by { |one| files.getFileStatus(one).getLen }
  raise 'the root has no file of it' unless path
  bytes = String.from_java_bytes(files.open(path).readAllBytes)
  at = bytes.index(/(?<=\x04v)\d/n) || 60
  change_bytes(path.to_s, bytes[0..at], bytes[0...at] + (bytes.getbyte(at) ^ 1).chr)
end

def put_expiring(name, number, ttl_ms)
  put_cell(name, row_key(number, "-ttl#{ttl_ms}"), family_at(name, number), now_ms - HOUR_MS) { |cell| cell.setTTL(ttl_ms) }
end

def put_versions(name, number, count)
  count.times { |version| put_cell(name, row_key(number), family_at(name, number), java.lang.Long::MAX_VALUE, "version#{version}") }
end

def put_wide_row(name, number, columns, value_bytes)
  family = family_at(name, number).getName
  row = client.Put.new(row_key(number))
  columns.times { |column| row.addColumn(family, "w#{column}".to_java_bytes, ('w' * value_bytes).to_java_bytes) }
  write_to(name) { |table| table.put(row) }
end

def increment_cell(name, number)
  write_to(name) { |table| table.incrementColumnValue(row_key(number), family_at(name, number).getName, 'count'.to_java_bytes, 1) }
end

def append_to_cell(name, number)
  more = client.Append.new(row_key(number)).addColumn(family_at(name, number).getName, 'log'.to_java_bytes, 'x'.to_java_bytes)
  write_to(name) { |table| table.append(more) }
end

def delete_in_row(name, number, part)
  family = family_at(name, number).getName
  marker = client.Delete.new(row_key(number))
  marker.addFamily(family) if part == :family
  marker.addColumns(family, 'q'.to_java_bytes) if part == :column
  write_to(name) { |table| table.delete(marker) }
end

# The column gets no more versions than its family keeps. Otherwise the delete would bring back an older version, unless a
# flush has removed it.
def delete_new_version(name, number, part)
  family = family_at(name, number)
  time_ms = now_ms
  row = row_key(number, "-#{time_ms}")
  [family.getMaxVersions, 2].min.times { |age_ms| put_cell(name, row, family, time_ms - age_ms) }
  marker = client.Delete.new(row)
  part == :family ? marker.addFamilyVersion(family.getName, time_ms) : marker.addColumn(family.getName, 'q'.to_java_bytes, time_ms)
  write_to(name) { |table| table.delete(marker) }
end

def bulk_load(name, number)
  load_cell name, [row_key(number, '-loaded'), family_at(name, number).getName, 'q'.to_java_bytes, now_ms - HOUR_MS, row_key(number)]
end

# The cell is its row, family, qualifier, timestamp and value.
def load_cell(name, cell, conf = plain_connection.getConfiguration)
  hfile = org.apache.hadoop.hbase.io.hfile
  folder = org.apache.hadoop.fs.Path.new("/loads/#{java.util.UUID.randomUUID}")
  files = folder.getFileSystem(conf)
  writer = hfile.HFile.getWriterFactory(conf, hfile.CacheConfig.new(conf))
                .withPath(files, org.apache.hadoop.fs.Path.new("#{folder}/#{printable(cell[1])}/cells"))
                .withFileContext(hfile.HFileContextBuilder.new.build).create
  writer.append(org.apache.hadoop.hbase.KeyValue.new(*cell))
  writer.close
  org.apache.hadoop.hbase.tool.BulkLoadHFiles.create(conf).bulkLoad(table_name(name), folder)
  files.delete(folder, true)
end

def wait_for_compactions(name)
  sleep 0.2 until plain_admin.getCompactionState(table_name(name)).to_s == 'NONE'
end

# On HBase 2.6 the flush of a READONLY table never ends.
def compact_whole(name)
  flush_regions name unless plain_admin.getDescriptor(table_name(name)).isReadOnly
  major_compact name
  wait_for_compactions name
end

def split_at(name, number)
  row = row_key(number, 's')
  plain_admin.splitRegionAsync(primary_regions(name).find { |region| region.containsRow(row) }.getRegionName, row).get
end

def merge_at(name, index)
  pairs = primary_regions(name).each_cons(2).to_a
  raise 'the table has one region' if pairs.empty?

  plain_admin.mergeRegionsAsync(*pairs[index % pairs.size].map(&:getEncodedNameAsBytes), false).get
end

# The master chooses the server. If it has only one, the region closes and opens there again.
def move_at(name, index)
  plain_admin.move(region_at(name, index).getEncodedNameAsBytes)
end

def truncate_region_at(name, index)
  plain_admin.truncateRegion(region_at(name, index).getRegionName)
end

def roll_wals
  plain_admin.getRegionServers.each { |server| plain_admin.rollWALWriter(server) }
end

OWN_SNAPSHOTS = java.util.concurrent.ConcurrentHashMap.new

def snapshot_of(name)
  taken = "#{name.tr(':', '_')}_own_#{java.lang.System.nanoTime}"
  snapshot name, taken
  OWN_SNAPSHOTS.put(name, taken)
  taken
end

# This is how HBase's guide renames a table, so all files of the table are links afterwards.
def become_clone(name)
  disable name
  taken = snapshot_of(name)
  drop name
  clone_snapshot taken, name
  delete_snapshot taken
end

# On HBase 2.4 the folder of a merged region can describe one of its parents.
def misdescribed_region?(name)
  conf = plain_connection.getConfiguration
  primary_regions(name).map(&:getEncodedName).any? do |region|
    folder = org.apache.hadoop.fs.Path.new("#{conf.get('hbase.rootdir')}/data/#{name.sub(':', '/')}/#{region}")
    org.apache.hadoop.hbase.regionserver.HRegionFileSystem.loadRegionInfoFileContent(folder.getFileSystem(conf), folder).getEncodedName != region
  end
end

# HBase's own restore breaks the tables that are refused here (HB125, HB126), so their owner would do the harm.
def restore_own_snapshot(name)
  taken = OWN_SNAPSHOTS.get(name)
  raise 'its file tracker is FILE' if settings_of(name)['hbase.store.file-tracker.impl'] == 'FILE'
  raise 'a region is described as its parent' if misdescribed_region?(name)

  disable name
  restore_snapshot taken
  enable name
  delete_snapshot taken
end

def create_again(name)
  descriptor = plain_admin.getDescriptor(table_name(name))
  disable name
  drop name
  plain_admin.createTable(descriptor)
end

PLANNED_SCHEMAS = java.util.concurrent.ConcurrentHashMap.new

def remember_schema(name)
  PLANNED_SCHEMAS.put(name, plain_admin.getDescriptor(table_name(name)))
end

# The families keep the replication scope that a running migration has given them.
def change_schema_back(name)
  planned = PLANNED_SCHEMAS.get(name)
  schema = client.TableDescriptorBuilder.newBuilder(planned)
  planned.getColumnFamilies.each { |family| schema.modifyColumnFamily(client.ColumnFamilyDescriptorBuilder.newBuilder(family).setScope(1).build) }
  plain_admin.modifyTable(schema.build)
end

def ensure_enabled(name)
  plain_admin.enableTable(table_name(name)) if plain_admin.isTableDisabled(table_name(name))
end

def scan_cells(name)
  table = plain_connection.getTable(table_name(name))
  scanner = table.getScanner(client.Scan.new.readAllVersions.setBatch(1))
  scanner.map { |result| result.rawCells.first }
ensure
  scanner&.close
  table&.close
end

# Changes the visible cell that is chosen by its age. Index 0 is the oldest.
def damage(name, index, how)
  found = scan_cells(name).sort_by(&:getTimestamp)
  cell = found.fetch(index % [found.size, 1].max)
  row, family, qualifier = %w[cloneRow cloneFamily cloneQualifier].map { |part| org.apache.hadoop.hbase.CellUtil.send(part, cell) }
  wrong = 'wrong'.to_java_bytes
  change = {
    lose_cell: client.Delete.new(row).addColumn(family, qualifier, cell.getTimestamp),
    change_value: client.Put.new(row).addColumn(family, qualifier, cell.getTimestamp, wrong),
    add_version: client.Put.new(row).addColumn(family, qualifier, cell.getTimestamp + 1, wrong),
    add_row: client.Put.new('stray'.to_java_bytes).addColumn(family, qualifier, wrong)
  }.fetch(how)
  write_to(name) { |table| how == :lose_cell ? table.delete(change) : table.put(change) }
end

def to_settings(values, prefix)
  values.map { |key, value| ["#{prefix}#{key}", value.to_s] }
end

def settings_of(name)
  of_families = families_of(name).flat_map do |family|
    prefix = "#{family.getNameAsString}:"
    [[prefix, 'exists']] + to_settings(family.getValues, prefix) + to_settings(family.getConfiguration, prefix)
  end
  (to_settings(plain_admin.getDescriptor(table_name(name)).getValues, '') + of_families).to_h
end

def format_cell(cell)
  row, family, qualifier, value = %w[cloneRow cloneFamily cloneQualifier cloneValue].map { |part| org.apache.hadoop.hbase.CellUtil.send(part, cell) }
  shown = value.length > 32 ? org.apache.hadoop.hbase.util.MD5Hash.getMD5AsHex(value) : printable(value)
  "#{printable(row)}/#{printable(family)}:#{printable(qualifier)}/#{cell.getTimestamp}=#{shown}"
end

# What the judge knows of a table. A disabled table cannot be scanned, so it has no cells here.
def state_of(name)
  return 'null' unless plain_admin.tableExists(table_name(name))

  is_enabled = plain_admin.isTableEnabled(table_name(name))
  JSON.generate(
    isEnabled: is_enabled,
    settings: settings_of(name),
    regions: primary_regions(name).map { |region| [printable(region.getStartKey), printable(region.getEndKey)] },
    cells: is_enabled ? scan_cells(name).map { |cell| format_cell(cell) } : []
  )
end

# Empty if the snapshot is of another table.
def cells_in_snapshot(name, taken)
  return '[]' unless plain_admin.listSnapshots.any? { |one| one.getName == taken && one.getTableNameAsString == name }

  clone = "look_#{java.lang.System.nanoTime}"
  clone_snapshot taken, clone
  JSON.generate(scan_cells(clone).map { |cell| format_cell(cell) })
ensure
  remove_table clone if clone
end

# The versions that the lost source had, as `row/timestamp`.
def exported_versions(name, folder)
  path = org.apache.hadoop.fs.Path.new(folder)
  files = path.getFileSystem(plain_connection.getConfiguration)
  lines = files.listStatus(path).flat_map { |file| files.open(file.getPath).to_io.readlines }
  rows = lines.map { |line| JSON.parse(line) }.select { |row| row['table'] == name }
  JSON.generate(rows.flat_map { |row| row['source'].map { |cell| "#{[row['row']].pack('H*')}/#{cell['time']}" } })
end

def tables_of(namespace)
  return [] unless plain_admin.listNamespaces.include?(namespace)

  plain_admin.listTableNamesByNamespace(namespace).map(&:getNameAsString)
end

def remove_table(name)
  plain_admin.disableTable(table_name(name)) if plain_admin.isTableEnabled(table_name(name))
  plain_admin.deleteTable(table_name(name))
end

def remove_snapshots(namespace)
  own = plain_admin.listSnapshots.select { |taken| taken.getTableName.getNamespaceAsString == namespace }
  own.each { |taken| plain_admin.deleteSnapshot(taken.getName) }
end

def root_folder
  org.apache.hadoop.fs.Path.new(plain_connection.getConfiguration.get('hbase.rootdir'))
end

def root_files
  root_folder.getFileSystem(plain_connection.getConfiguration)
end

def hdfs_dfs(arguments)
  org.apache.hadoop.fs.FsShell.new(plain_connection.getConfiguration).run(arguments.to_java(:string))
end

# The links and references of a table that lead to no file. A server goes on reading such a file from its cache.
def missing_files(name)
  folders = primary_regions(name).map { |region| "#{root_folder}/data/#{name.sub(':', '/')}/#{region.getEncodedName}" }
  stored = folders.flat_map { |folder| root_files.globStatus(org.apache.hadoop.fs.Path.new("#{folder}/*/*=*")).to_a }
  stored.map(&:getPath).reject { |path| leads_to_file?(path) }.map(&:getName).join(' ')
end

# A link that a compaction has just replaced is gone itself.
def leads_to_file?(path)
  info = org.apache.hadoop.hbase.regionserver.StoreFileInfo.new(plain_connection.getConfiguration, root_files, path, true)
  info.getReferencedFileStatus(root_files)
rescue java.io.FileNotFoundException
  !root_files.exists(path)
end

# A file that only a snapshot keeps. The master remembers the files of deleted snapshots for a while, so the end of this file
# shows that the cleaner has dealt with all snapshots that were deleted before.
def create_canary(name)
  create name, 'd'
  put_rows name, 1..1, 'v'
  snapshot name, name
  remove_table name
  run_cleaners
end

def outlast_canary(name)
  run_cleaners
  delete_snapshot name
  archived = org.apache.hadoop.fs.Path.new("#{root_folder}/archive/data/default/#{name}/*/d/*")
  deadline = now_ms + 120_000
  until root_files.globStatus(archived).to_a.empty?
    raise "the cleaner has not deleted the file of #{name}" if now_ms > deadline

    run_cleaners
  end
  run_cleaners
end

# A request is ignored while an earlier run of the janitor lasts.
def run_cleaners
  sleep 0.5 while plain_admin.runCatalogJanitor.negative?
  plain_admin.runCleanerChore
end
