# Copies a file as an archive of WALs does: to a mount table's file system, where it prints which names a reader sees
# meanwhile; and to an object store twice at once.
agent, folder = ARGV
load agent
load File.expand_path('../stand-ins.rb', __FILE__)

class Copy < Asked
  def stop_if_cancelled
    puts Dir.entries("#{self['folder']}/root").grep(/wal/).map { |name| name.sub(/[0-9a-f-]{36}/, 'draft') }
  end
end

# A file appears there when it is closed, in place of what there was.
class ObjectStore < org.apache.hadoop.fs.RawLocalFileSystem
  class Upload < java.io.ByteArrayOutputStream
    def close
      File.open(@path, 'wb') { |file| file.write(String.from_java_bytes(toByteArray)) }
    end

    def to(path)
      @path = path
      self
    end
  end

  # Refuses to seek to its end, as Google's does.
  class Download < org.apache.hadoop.fs.FSInputStream
    def of(path)
      @bytes = File.open(path, 'rb') { |file| file.read }.to_java_bytes
      @at = 0
      self
    end

    def seek(to)
      raise java.io.EOFException.new('nothing is there') if to >= @bytes.length
      @at = to
    end

    def getPos
      @at
    end

    def read(into = nil, offset = 0, wanted = 1)
      count = [wanted, @bytes.length - @at].min
      return -1 if count < 1
      java.lang.System.arraycopy(@bytes, @at, into, offset, count) if into
      @at += count
      into ? count : @bytes[@at - 1]
    end
  end

  def open(path, _buffer_bytes = 0)
    org.apache.hadoop.fs.FSDataInputStream.new(Download.new.of(path.toUri.getPath))
  end

  def getUri
    java.net.URI.new('s3a://bucket')
  end

  def checkPath(_path)
  end

  def create(path, *_how)
    org.apache.hadoop.fs.FSDataOutputStream.new(Upload.new.to(path.toUri.getPath), nil)
  end
end

# Comes to an end only when the other attempt has, and fails.
class LateCopy < Asked
  def stop_if_cancelled
    self['other'].call
    raise 'cancelled'
  end
end

# What only the package itself may use.
def inside(type, name, object, *arguments)
  found = type.getDeclaredMethods.find { |method| method.getName == name }
  found.setAccessible(true)
  found.invoke(object, *arguments)
end

conf = org.apache.hadoop.conf.Configuration.new
conf.set('fs.viewfs.mounttable.t.link./backups', "file://#{folder}/root")
place = Place.new(conf)
archive = TemporalHBase::WalArchive.new(place, TemporalHBase::Files.new(place), nil, place)
archive.copy_file(Copy['folder', folder, 'from', "file://#{folder}/wal", 'toUri', 'viewfs://t/backups/wal'])

store = ObjectStore.new
store.setConf(conf)
file_systems = org.apache.hadoop.fs.FileSystem.java_class.to_java
inside(file_systems, 'addFileSystemForTesting', nil, store.getUri, conf, store)
asked = { 'from' => "file://#{folder}/wal", 'toUri' => "s3a://bucket#{folder}/store/wal" }
other = lambda { archive.copy_file(Asked.new.merge!(asked)) }
begin
  archive.copy_file(LateCopy.new.merge!(asked).merge!('other' => other))
rescue RuntimeError => e
  puts "late copy: #{e.message}"
end

back = archive.copy_file(Asked.new.merge!('from' => asked['toUri'], 'toUri' => "file://#{folder}/back"))
puts "copied back: #{back['bytes']}"

# A reader that looks for the trailer of a long WAL is farther ahead of the copy than an `int` can tell.
long = org.apache.hadoop.fs.Path.new("file://#{folder}/long")
java.io.RandomAccessFile.new("#{folder}/long", 'rw').setLength(2**32)
loader = Java::Temporalhbase::FileCopy.java_class.to_java.getClassLoader
copied, watched, tally = %w[CopiedStream WatchedStream Tally].map { |name| java.lang.Class.forName("temporalhbase.#{name}", true, loader) }
maker, tally_maker = [copied, tally].map { |type| type.getDeclaredConstructors[0].tap { |one| one.setAccessible(true) } }
copy = tally_maker.newInstance(java.io.ByteArrayOutputStream.new)
stream = maker.newInstance(long.getFileSystem(conf), long, copy)
inside(watched, 'open', stream)
inside(watched, 'seek', stream, 2**32 - 10)
inside(watched, 'fill', stream)
puts "copied out of order: #{inside(tally, 'bytes', copy)}"
