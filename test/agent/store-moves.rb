# Moves files in an object store for which Hadoop has no `FileContext`, and measures a folder there.
agent, folder = ARGV
load agent
load File.expand_path('../stand-ins.rb', __FILE__)

class Place
  def fan_out
    TemporalHBase::Pool.growing(1)
  end
end

# A rename copies, and deletes only then. Here it waits in between as long as `copied` says.
class Store < org.apache.hadoop.fs.RawLocalFileSystem
  class << self
    attr_accessor :copied
  end

  def getUri
    java.net.URI.new('oss://bucket')
  end

  def checkPath(_path)
  end

  def rename(from, to)
    text = File.read(from.toUri.getPath)
    File.open(to.toUri.getPath, 'w') { |file| file.write(text) }
    Store.copied.call
    delete(from, false)
  end

  def listFiles(path, recursive)
    org.apache.hadoop.fs.FileSystem.getLocal(getConf).getRaw.listFiles(org.apache.hadoop.fs.Path.new(path.toUri.getPath), recursive)
  end

  def getContentSummary(_path)
    raise 'asks for each folder'
  end
end

def ask(verb, args)
  args = args.merge('nameservices' => nil)
  TemporalHBase::Request.new('verb' => verb, 'args' => args, 'beforeMs' => TemporalHBase.monotonic_ms + 30_000)
end

conf = org.apache.hadoop.conf.Configuration.new
store = Store.new
store.setConf(conf)
adding = org.apache.hadoop.fs.FileSystem.java_class.to_java.getDeclaredMethods.find { |m| m.getName == 'addFileSystemForTesting' }
adding.setAccessible(true)
adding.invoke(nil, store.getUri, conf, store)

files = TemporalHBase::Files.new(Place.new(conf))
root = "oss://bucket#{folder}"
Store.copied = lambda {}
files.probe_write(ask('probeWrite', 'folder' => "#{root}/root"))
puts "moved: #{files.move_file(ask('moveFile', 'from' => "#{root}/root/a", 'to' => "#{root}/trash/a"))}"
puts "moved again: #{files.move_file(ask('moveFile', 'from' => "#{root}/root/a", 'to' => "#{root}/trash/a"))}"
begin
  files.move_file(ask('moveFile', 'from' => "#{root}/root/b", 'to' => "#{root}/trash/a"))
rescue Java::JavaIo::IOException => e
  puts "over another: #{e.message}"
end

withdrawn = ask('moveFile', 'from' => "#{root}/root/b", 'to' => "#{root}/trash/b")
Store.copied = lambda do
  withdrawn.cancel
  java.lang.Thread.sleep(60_000)
end
begin
  puts "withdrawn: #{files.move_file(withdrawn)}"
rescue StandardError, Java::JavaLang::Throwable => e
  puts "withdrawn: #{e.class}"
end
puts "measured: #{files.measure_files(ask('measureFiles', 'path' => root)).sort.inspect}"
puts "measured nothing: #{files.measure_files(ask('measureFiles', 'path' => "#{root}/none")).sort.inspect}"
