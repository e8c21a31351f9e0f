module TemporalHBase
  # The jars that a job on YARN needs beyond those that HBase ships for it: the nodes may have only Hadoop.
  module ShippedJars
    # From 2.5 on every WALFactory creates one, and HBase does not ship its jar (HB144).
    DATANODE_MANAGER = 'org.apache.hadoop.hbase.io.asyncfs.monitor.ExcludeDatanodeManager'.freeze
    # In 2.4 the reader of a WAL needs this class of the same jar.
    PROGRESSABLE = 'org.apache.hadoop.hbase.util.CancelableProgressable'.freeze

    # WALs name the class that reads them. It may be in a jar that is none of HBase's, as Phoenix's is.
    def self.add_wal_readers(conf)
      codec = conf.get('hbase.regionserver.wal.codec', 'org.apache.hadoop.hbase.regionserver.wal.WALCellCodec')
      optional = [DATANODE_MANAGER, PROGRESSABLE].map { |name| conf.getClassByNameOrNull(name) }
      classes = [conf.getClassByName(codec), *optional].compact.to_java(java.lang.Class)
      util = Java::OrgApacheHadoopHbaseMapreduce::TableMapReduceUtil
      util.respond_to?(:addDependencyJarsForClasses) ? util.addDependencyJarsForClasses(conf, classes) : util.addDependencyJars(conf, classes)
    end
  end
end
