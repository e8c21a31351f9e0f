# Runs the copier on store files that this HBase has written, and prints its outcome in each case.
script, folder = ARGV
load script
require 'fileutils'

HB = Java::OrgApacheHadoopHbase
HFILE = Java::OrgApacheHadoopHbaseIoHfile
CONF = HB::HBaseConfiguration.create
# Hadoop's own checksums would find each change first.
CONF.set('fs.file.impl', 'org.apache.hadoop.fs.RawLocalFileSystem')
CONF.setBoolean('fs.file.impl.disable.cache', true)
FILE = 'data/shop/a/r1/d/f1'.freeze
FOLDER = folder
TemporalHBase::OwnClasses.load

def make_store_file(codec, checksum, value = 'v')
  path = org.apache.hadoop.fs.Path.new("file://#{FOLDER}/made")
  context = HFILE::HFileContextBuilder.new.withBlockSize(40_000).withChecksumType(org.apache.hadoop.hbase.util.ChecksumType.valueOf(checksum))
  context.withCompression(org.apache.hadoop.hbase.io.compress.Compression::Algorithm.valueOf(codec))
  writer = HFILE::HFile.getWriterFactoryNoCache(CONF).withPath(path.getFileSystem(CONF), path).withFileContext(context.build).create
  2_000.times { |row| writer.append(HB::KeyValue.new(('%06d' % row).to_java_bytes, 'd'.to_java_bytes, 'q'.to_java_bytes, 5, (value * 60).to_java_bytes)) }
  writer.close
  File.open("#{FOLDER}/made", 'rb') { |file| file.read }
end

def flip(bytes, at)
  bytes.dup.tap { |copy| copy.setbyte(at, copy.getbyte(at) ^ 1) }
end

def digest(bytes)
  org.apache.hadoop.hbase.util.Bytes.toHex(java.security.MessageDigest.getInstance('SHA-256').digest(bytes.to_java_bytes))
end

# Lays out the files, runs the copier, and returns the outcome and the files that there are afterwards.
def run(files, route, line)
  %w[hbase root].each { |root| FileUtils.rm_rf("#{FOLDER}/#{root}") }
  files.each do |place, bytes|
    FileUtils.mkdir_p(File.dirname("#{FOLDER}/#{place}/#{FILE}"))
    File.open("#{FOLDER}/#{place}/#{FILE}", 'wb') { |file| file.write(bytes) }
  end
  settings = java.util.HashMap.new(route.merge('bandwidthMb' => '0'))
  state = Java::TemporalhbaseCopier::Copier.new(CONF, settings) {}.run("archive/#{FILE}\t#{line}\n").split("\t")[1]
  places = %w[hbase hbase/archive root/archive].select { |place| File.exist?("#{FOLDER}/#{place}/#{FILE}") }
  [state, Hash[places.map { |place| [place, File.open("#{FOLDER}/#{place}/#{FILE}", 'rb') { |file| file.read }] }]]
end

READ = { 'from' => "file://#{FOLDER}/root" }.freeze
BACK_UP = { 'from' => "file://#{FOLDER}/hbase", 'to' => "file://#{FOLDER}/root", 'live' => 'from' }.freeze
RESTORE = { 'from' => "file://#{FOLDER}/root", 'to' => "file://#{FOLDER}/hbase", 'live' => 'to' }.freeze

# Without a digest, as in a backup of an earlier release. The trailer has no checksum, and byte 24 can turn off those of its block.
[%w[NONE CRC32C], %w[GZ CRC32]].each do |codec, checksum|
  good = make_store_file(codec, checksum)
  blocks = good.size - 4096
  places = (0...40).to_a - [24] + (0...blocks).step(blocks / 150).to_a + [blocks - 1, blocks, good.size - 1]
  missed = places.reject { |at| run({ 'root/archive' => flip(good, at) }, READ, good.size)[0] == 'damaged' }
  puts TemporalHBase::Json.dump('codec' => codec, 'sound' => run({ 'root/archive' => good }, READ, good.size)[0], 'missed' => missed)
end

good = make_store_file('NONE', 'CRC32C')
KINDS = { 'good' => good, 'bad' => flip(good, 1_000), 'short' => good[0, 999], 'other' => make_store_file('NONE', 'CRC32C', 'w') }.freeze
known = "#{good.size}\t#{digest(good)}"
{
  'backup of a new file' => [{ 'hbase' => 'good' }, BACK_UP, good.size],
  'backup of a compacted file' => [{ 'hbase/archive' => 'good' }, BACK_UP, good.size],
  'backup of a damaged file' => [{ 'hbase' => 'bad' }, BACK_UP, good.size],
  'backup over a torn copy' => [{ 'hbase' => 'good', 'root/archive' => 'short' }, BACK_UP, good.size],
  'backup of a damaged file with a good copy' => [{ 'hbase' => 'bad', 'root/archive' => 'good' }, BACK_UP, good.size],
  'backup beside another file of its name' => [{ 'hbase' => 'good', 'root/archive' => 'other' }, BACK_UP, good.size],
  'restore of a file that is there' => [{ 'hbase' => 'good' }, RESTORE, known],
  'restore of a file that is gone' => [{ 'root/archive' => 'good' }, RESTORE, known],
  'restore of an exchanged file' => [{ 'root/archive' => 'other' }, RESTORE, known],
  'restore beside a damaged live file' => [{ 'hbase' => 'bad', 'root/archive' => 'good' }, RESTORE, known],
  'repair' => [{ 'hbase' => 'bad', 'root/archive' => 'good' }, RESTORE.merge('repairs' => 'true'), known],
  'drill of a damaged root' => [{ 'hbase' => 'good', 'root/archive' => 'bad' }, RESTORE.merge('readsOriginals' => 'true'), known]
}.each do |name, (kinds, route, line)|
  state, files = run(Hash[kinds.map { |place, kind| [place, KINDS[kind]] }], route, line)
  puts TemporalHBase::Json.dump('case' => "#{name}: #{state}; #{files.map { |place, bytes| "#{place} #{KINDS.key(bytes)}" }.join(', ')}")
end
