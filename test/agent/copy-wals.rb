# Writes WALs with every kind of entry as this HBase does, copies them as an archive does, and prints for each what the
# copy has told, and what a loop over HBase's own reader finds in it.
script, folder = ARGV
load script

load File.expand_path('../stand-ins.rb', __FILE__)
load File.expand_path('../write-wals.rb', __FILE__)

# A marker of one kind, or nil.
def marker(edit, cell, getter)
  Line::EDIT.java_class.to_java.getMethod(getter, Line::HB::Cell.java_class).invoke(nil, cell)
end

def read_slowly(conf, path)
  tables = {}
  entries = 0
  each_entry(conf, path) do |key, edit|
    entries += 1
    name = (key.respond_to?(:getTableName) ? key.getTableName : key.getTablename).getNameAsString
    found = tables[name] ||= { 'table' => name, 'edits' => 0, 'firstMs' => key.getWriteTime, 'lastMs' => key.getWriteTime,
                               'bulkLoadFiles' => 0, 'opened' => [], 'closed' => [] }
    found['lastMs'] = key.getWriteTime
    next found['edits'] += 1 unless edit.isMetaEdit
    edit.getCells.each do |cell|
      load = marker(edit, cell, 'getBulkLoadDescriptor')
      load.getStoresList.each { |store| found['bulkLoadFiles'] += store.getStoreFileCount } if load
      event = marker(edit, cell, 'getRegionEventDescriptor')
      found[event.getEventType.to_s == 'REGION_OPEN' ? 'opened' : 'closed'] << event.getEncodedRegionName.toStringUtf8 if event
    end
  end
  { 'entries' => entries, 'tables' => tables.values }
end

conf = Line::HB::HBaseConfiguration.create
conf.set('fs.defaultFS', 'file:///')
# A local file system cannot flush for good.
conf.setBoolean('hbase.unsafe.stream.capability.enforce', false)
place = Place.new(conf)
wals = TemporalHBase::Wals.new(place)
archive = TemporalHBase::WalArchive.new(place, TemporalHBase::Files.new(place), nil, wals)
path = lambda { |name| org.apache.hadoop.fs.Path.new("file://#{folder}/#{name}") }

writing = Writing.new(conf, path.call('every.1'))
writing.region_event('shop:a', 'REGION_OPEN')
writing.put('shop:a', %w[r1 r2 r2])
writing.put('default:b', %w[r1], [java.util.UUID.randomUUID, java.util.UUID.randomUUID])
writing.bulk_load('shop:a', 'a' => %w[f1 f2], 'b' => %w[f3])
writing.compaction('shop:a')
writing.put('shop:a', %w[r3])
writing.region_event('shop:c', 'REGION_OPEN')
writing.region_event('shop:c', 'REGION_CLOSE')
writing.close
Writing.new(conf, path.call('none.1')).close
long = Writing.new(conf, path.call('long.1'))
12_000.times { |row| long.put("shop:t#{row % 3}", ['%0200d' % row]) }
long.close

# Those of servers that died: cut off in an entry, in the header, or before it.
read_bytes = lambda { |name| File.open("#{folder}/#{name}", 'rb') { |file| file.read } }
write_bytes = lambda { |name, bytes| File.open("#{folder}/#{name}", 'wb') { |file| file.write(bytes) } }
whole = read_bytes.call('long.1')
{ 'torn.1' => 1_500_000, 'header.1' => 9, 'empty.1' => 0 }.each { |name, bytes| write_bytes.call(name, whole[0, bytes]) }

copy = lambda do |from, name|
  asked = Asked['from', path.call(from).to_s, 'toUri', path.call("root/#{name}").to_s, 'draftsUri', path.call('drafts').to_s]
  archive.copy_wal(asked.update('tables' => %w[shop:a b shop:c shop:t0 shop:t1 shop:t2]))
end
%w[every.1 none.1 long.1 torn.1 header.1 empty.1].each do |name|
  told = [copy.call(name, name), copy.call(name, name)]
  puts TemporalHBase::Json.dump('name' => name, 'first' => told[0], 'again' => told[1], 'slowly' => read_slowly(conf, path.call(name)),
                                'copied' => read_slowly(conf, path.call("root/#{name}")))
end

# One that is still written to is read on from where it ended, wherever it was cut off.
every = read_bytes.call('every.1')
found = (0..every.size).step(5).map do |bytes|
  looks = [every[0, bytes], every].map do |content|
    write_bytes.call("grows#{bytes}.1", content)
    wals.send(:bulk_load_events, path.call("grows#{bytes}.1"), Asked[])
  end
  looks.last.map { |table, _at, files| "#{files} files of #{table}" }
end
puts "grows: #{found.uniq.join(' ')}"

# The markers of the first five entries, which end with the compaction.
asked = Asked['uri', path.call('every.1').to_s, 'tables', %w[shop:a shop:c], 'sinceMs', 0, 'limit', 100]
markers = TemporalHBase::WalRows.new(place).read_wal_rows(asked.update('markersUntilMs' => 1_700_000_000_050))
puts "markers: #{TemporalHBase::Json.dump(markers)}"

# One that has moved since it was listed.
Dir.mkdir("#{folder}/oldWALs")
write_bytes.call('oldWALs/moved.1', whole)
puts "moved: #{copy.call('WALs/rs1,16020,1/moved.1', 'moved.1')['entries']}"

# One that cannot be read to its end, which HBase's reader takes for the end.
output = org.apache.hadoop.fs.FileSystem.getLocal(conf).create(path.call('broken.1'))
output.write(whole.to_java_bytes)
output.close
write_bytes.call('broken.1', whole[0, 1_500_000] + 'x' + whole[1_500_001..-1])
rows = lambda do |name|
  asked = Asked['uri', path.call(name).to_s, 'bytes', 1, 'tables', %w[shop:t1], 'sinceMs', 0, 'limit', 100_000]
  TemporalHBase::WalRows.new(place).read_wal_rows(asked)
end
{
  'copy' => lambda { copy.call('broken.1', 'broken.1') },
  'rows' => lambda { rows.call('broken.1') },
  'bulk loads' => lambda { wals.send(:bulk_load_events, path.call('broken.1'), Asked[]) }
}.each do |reading, read|
  begin
    read.call
    puts "broken: #{reading}: taken for read"
  rescue Java::JavaIo::IOException => e
    puts "broken: #{reading}: #{e.class}"
  end
end
