# What the agent's classes for WALs ask for, without a cluster: its configuration, and a request.
class Place < Struct.new(:conf)
  def root_dir
    org.apache.hadoop.fs.Path.new('file:///nowhere/hbase')
  end
  alias_method :wal_root, :root_dir
end

class Asked < Hash
  def change
    yield
  end

  def stop_if_cancelled
  end
end
