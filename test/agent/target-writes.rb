# Writes a target's WAL as this HBase does, and prints as JSON what the agent finds and exports of it.
script, folder = ARGV
load script
load File.expand_path('../stand-ins.rb', __FILE__)
load File.expand_path('../write-wals.rb', __FILE__)

conf = org.apache.hadoop.hbase.HBaseConfiguration.create
conf.setBoolean('hbase.unsafe.stream.capability.enforce', false)
conf.set('fs.file.impl', 'org.apache.hadoop.fs.RawLocalFileSystem')
SOURCE, OWN, OTHER = [1, 2, 3].map { |digit| "#{digit}0000000-0000-0000-0000-000000000000" }

path = org.apache.hadoop.fs.Path.new("file://#{folder}/server.1")
writing = Writing.new(conf, path)
{ 'local' => [], 'repaired' => [OWN], 'imported' => [OTHER], 'shipped' => [SOURCE], 'passed on' => [OTHER, SOURCE] }.each do |row, ids|
  %w[t other].each { |table| writing.put(table, [row], ids.map { |id| java.util.UUID.fromString(id) }) }
end
writing.region_event('t', 'REGION_CLOSE')
writing.close

place = Place.new(conf)
pool = TemporalHBase::Pool.new(1)
place.define_singleton_method(:bulk_fan_out_for) { |_request| pool }
wals = TemporalHBase::Wals.new(place)
wals.define_singleton_method(:written_since) { |_since_ms| [files.getFileStatus(path)] }
writes = TemporalHBase::TargetWrites.new(place, wals, TemporalHBase::Files.new(place))
replicated = { 'sourceId' => SOURCE, 'leftOut' => ['other 61'] }
question = { 'sinceMs' => 0, 'walsSinceMs' => 0, 'ownId' => OWN, 'replicated' => replicated, 'uri' => path.to_s, 'tables' => %w[t other] }

sums = { 'salt' => '', 'isByCell' => true, 'tables' => [{ 'table' => 't', 'leftOut' => [], 'seconds' => ['0'] }] }
page = question.merge('limit' => 100, 'bytes' => 1, 'counted' => replicated, 'withIds' => true, 'tables' => ['t'])
counted, arrived = [page, page.merge('sums' => sums, 'only' => replicated)].map do |asked|
  TemporalHBase::Json.parse(TemporalHBase::WalRows.new(place).read_wal_rows(Asked[asked]).text)['tables'][0]
end

selections = { 'local' => {}, 'arrived' => { 'seconds' => '0' }, 'none' => { 'seconds' => '1' },
               'one' => { 'seconds' => '0', 'digests' => arrived['sums'][0][0] } }
exports = selections.map do |name, selection|
  writes.export_writes(Asked[question.merge(selection).merge('table' => 't', 'path' => "file://#{folder}/out/#{name}/part")])
  names = Dir.entries("#{folder}/out/#{name}") - %w[. ..]
  [name, Hash[names.map { |file| [file, File.read("#{folder}/out/#{name}/#{file}").split("\n").map { |line| TemporalHBase::Json.parse(line) }] }]]
end
found = Array.new(2) { writes.find_local_writes(Asked[question]) }
puts "answers: #{TemporalHBase::Json.dump('found' => found, 'counted' => counted, 'exports' => Hash[exports])}"
