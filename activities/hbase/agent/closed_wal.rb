module TemporalHBase
  # Whether a WAL that is not the newest of its group has its last byte. A server creates the next file before it stops writing to
  # this one (HB54).
  module ClosedWal
    END_MARK = 'LAWP'.freeze

    # Only HDFS knows which files are open. Elsewhere the writer's own end mark shows it, which a server that died never wrote.
    def self.closed?(files, path, has_live_writer)
      return files.isFileClosed(path) if files.respond_to?(:isFileClosed)
      !has_live_writer || path.toString.include?('/oldWALs/') || ends_with_mark?(files, path)
    rescue Java::JavaIo::FileNotFoundException
      # It has moved, which only a closed one does.
      true
    end

    def self.ends_with_mark?(files, path)
      length = files.getFileStatus(path).getLen
      return false if length < END_MARK.size
      bytes = Java::byte[END_MARK.size].new
      stream = files.open(path)
      stream.readFully(length - END_MARK.size, bytes)
      String.from_java_bytes(bytes) == END_MARK
    ensure
      stream.close if stream
    end
  end
end
