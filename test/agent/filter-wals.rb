# Copies one table's entries out of WALs of each kind, and prints what HBase's own reader finds in each copy.
script, folder = ARGV
load script

load File.expand_path('../stand-ins.rb', __FILE__)
load File.expand_path('../write-wals.rb', __FILE__)

keys = java.security.KeyStore.getInstance('JCEKS')
password = 'secret'.to_java.toCharArray
keys.load(nil, password)
master = javax.crypto.spec.SecretKeySpec.new(('k' * 16).to_java_bytes, 'AES')
keys.setEntry('hbase', java.security.KeyStore::SecretKeyEntry.new(master), java.security.KeyStore::PasswordProtection.new(password))
keys.store(java.io.FileOutputStream.new("#{folder}/keys"), password)

COMPRESSED = { 'hbase.regionserver.wal.enablecompression' => 'true' }.freeze
ENCRYPTED = { 'hbase.regionserver.wal.encryption' => 'true' }
# HBase makes all readers of a process from the first settings that it gets.
SHARED = { 'hbase.crypto.keyprovider.parameters' => "jceks://#{folder}/keys?password=secret", 'hbase.crypto.master.key.name' => 'hbase' }
SECURE = 'org.apache.hadoop.hbase.regionserver.wal.SecureProtobufLog'.freeze
if TemporalHBase.java_class?("#{SECURE}Reader")
  SHARED['hbase.regionserver.hlog.reader.impl'] = "#{SECURE}Reader"
  ENCRYPTED['hbase.regionserver.hlog.writer.impl'] = "#{SECURE}Writer"
end
KINDS = { 'plain' => {}, 'compressed' => COMPRESSED, 'encrypted' => ENCRYPTED, 'both' => ENCRYPTED.merge(COMPRESSED) }.freeze

KINDS.each do |kind, settings|
  conf = Line::HB::HBaseConfiguration.create
  conf.set('fs.defaultFS', 'file:///')
  conf.setBoolean('hbase.unsafe.stream.capability.enforce', false)
  SHARED.merge(settings).each { |name, value| conf.set(name, value) }
  path = lambda { |name| org.apache.hadoop.fs.Path.new("file://#{folder}/#{name}") }

  writing = Writing.new(conf, path.call("#{kind}.1"))
  # The other table is first, so that its entries fill the dictionaries of a compressed WAL.
  6_000.times { |at| writing.put(at.even? ? 'hr:pay' : 'shop:a', ['shared', "#{at.even? ? 'salary' : 'order'}-#{'%0200d' % at}"]) }
  %w[hr:pay shop:a].each { |table| writing.region_event(table, 'REGION_CLOSE') }
  writing.close

  place = Place.new(conf)
  archive = TemporalHBase::WalArchive.new(place, TemporalHBase::Files.new(place), nil, TemporalHBase::Wals.new(place))
  asked = Asked['from', path.call("#{kind}.1").to_s, 'draftsUri', path.call('drafts').to_s, 'tables', %w[shop:a]]
  told = archive.copy_wal(asked.merge('toUri' => path.call("root/#{kind}.1").to_s))
  found = [path.call("#{kind}.1"), path.call("root/#{kind}.1")].map do |wal|
    entries = []
    each_entry(conf, wal) do |key, edit|
      table = (key.respond_to?(:getTableName) ? key.getTableName : key.getTablename).getNameAsString
      entries << "#{table} #{key.getWriteTime} #{edit.getCells.map { |cell| org.apache.hadoop.hbase.util.Bytes.toString(Line::HB::CellUtil.cloneRow(cell)) }}"
    end
    entries
  end
  is_same = found[1] == found[0].grep(/^shop:a /)
  puts TemporalHBase::Json.dump('kind' => kind, 'told' => told['entries'], 'read' => found[1].size, 'isSame' => is_same)
end
