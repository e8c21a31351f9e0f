# Replaces a manifest on Azure, or reads it as the agent does before each use. Usage: AGENT ROOT replace|read
agent, root_uri, action = ARGV
load agent

cluster = TemporalHBase::Cluster.new('fs.azure.io.retry.max.retries' => 0)
root = TemporalHBase::Root.new(cluster, root_uri)
path = org.apache.hadoop.fs.Path.new(root.snapshots, 'thb_run_t/data.manifest')
if action == 'replace'
  begin
    TemporalHBase::SnapshotSchemas.new(cluster).send(:replace, root, path, 'altered'.to_java_bytes)
    puts 'replaced'
  rescue Java::JavaIo::IOException
    puts 'cut off'
  end
else
  TemporalHBase::SnapshotSchemas.finish_replacing(root, path.getParent)
end
$stdout.flush
java.lang.Runtime.getRuntime.halt(0)
