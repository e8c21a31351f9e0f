# Writes the WALs of a JSON file as this HBase does, reads each list of them as one WAL group, and prints what the agent answers.
# A group with `after` continues the group of that name.
script, folder = ARGV
load script
load File.expand_path('../stand-ins.rb', __FILE__)
load File.expand_path('../write-wals.rb', __FILE__)

conf = org.apache.hadoop.hbase.HBaseConfiguration.create
conf.setBoolean('hbase.unsafe.stream.capability.enforce', false)
conf.set('fs.file.impl', 'org.apache.hadoop.fs.RawLocalFileSystem')

def to_cell(entry)
  row, family, qualifier, value = %w[row family qualifier value].map { |name| entry[name].to_java_bytes }
  type = Line::HB::KeyValue::Type.valueOf(entry['type'])
  return Line::HB::KeyValue.new(row, family, qualifier, entry['timeMs'], type, value) unless entry['tag']
  Line::HB::KeyValue.new(row, family, qualifier, entry['timeMs'], type, value, [entry['tag']].pack('H*').to_java_bytes)
end

def write(conf, path, wal)
  own = org.apache.hadoop.conf.Configuration.new(conf)
  (wal['settings'] || {}).each { |key, value| own.set(key, value) }
  writing = Writing.new(own, path)
  wal['entries'].each do |entry|
    writing.next_at(entry['atMs'])
    writing.region = entry['region'] || Writing::REGION
    next writing.region_event('t', 'REGION_OPEN') if entry['type'] == 'open'
    clusters = (entry['clusters'] || []).map { |id| java.util.UUID.fromString(id) }
    writing.append('t', Line::EDIT.new.add(to_cell(entry)), clusters)
  end
  writing.close
  file = path.toUri.getPath
  File.truncate(file, File.size(file) - 8) if wal['isCutOff']
  lengthen_cell(file, wal['damagedRow']) if wal['damagedRow']
end

# The length of a cell is 14 bytes before its row. Afterwards it reaches beyond the end of the file.
def lengthen_cell(file, row)
  File.open(file, 'r+b') do |wal|
    wal.seek(wal.read.index(row) - 14)
    wal.write([1 << 20].pack('N'))
  end
end

# Each page has another reader, as after a lost connection, so it has to find its place again.
def read(conf, asked)
  pages = []
  loop do
    asked['fromEntry'] = pages.empty? ? 0 : pages.last['nextEntry']
    pages << TemporalHBase::Json.parse(TemporalHBase::WalRows.new(Place.new(conf)).read_wal_rows(asked).text)
    return pages unless pages.last['nextEntry']
  end
rescue Java::JavaIo::IOException => e
  [{ 'tables' => [{ 'error' => e.message }] }]
end

answers = {}
tails = {}
TemporalHBase::Json.parse(File.read("#{folder}/groups.json")).each_with_index do |(name, group), number|
  tails[name] = tails[group['after']]
  answers[name] = group['wals'].each_with_index.flat_map do |wal, at|
    path = org.apache.hadoop.fs.Path.new("file://#{folder}/wal#{number}.#{at}")
    write(conf, path, wal)
    order = group['order'] && group['order'].merge('startedMs' => wal['startedMs'], 'tail' => tails[name])
    sums = group['sums'] && group['sums'].merge('order' => order)
    pages = read(conf, Asked[group['page'].merge('uri' => path.to_s, 'sums' => sums)])
    tails[name] = pages.last['tail']
    pages.flat_map { |page| page['tables'] }
  end
end
puts "answers: #{TemporalHBase::Json.dump(answers)}"
