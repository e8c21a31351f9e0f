# Prepares a job that copies WALs whose codec is in a jar that is none of HBase's, and prints the jars that YARN gets.
script, folder, codec = ARGV
load script

conf = org.apache.hadoop.hbase.HBaseConfiguration.create
conf.set('hbase.regionserver.wal.codec', codec)
areas = { :cluster => Struct.new(:conf).new(conf) }
settings = { 'folder' => "file://#{folder}/copies", 'mapper' => 'WalCopies', 'settings' => {}, 'own' => {}, 'tasks' => [] }
job = TemporalHBase::MapperJob.new(areas, settings, folder)
job.send(:configure, org.apache.hadoop.fs.Path.new("file://#{folder}/tasks"), [])
puts "jars: #{conf.get('tmpjars')}"
