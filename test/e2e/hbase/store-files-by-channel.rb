# Prints as JSON the store files of a table, as the agent lists them where ClusterConnection is absent, as on HBase 3.
load ARGV[0]

module TemporalHBase
  class << self
    alias present_class? java_class?

    def java_class?(name)
      !name.end_with?('.ClusterConnection') && present_class?(name)
    end
  end
end

cluster = TemporalHBase::Cluster.new
request = Struct.new(:table).new(org.apache.hadoop.hbase.TableName.valueOf(ARGV[1]))
store_files = TemporalHBase.areas(cluster)[:store_files]
puts "listed #{TemporalHBase::Json.dump(store_files.list_store_files(request))}"
$stdout.flush
java.lang.System.exit(0)
