# Entry of a tool that has a JVM of its own. The working folder is that of its job.
TemporalHBase::Login.start(org.apache.hadoop.hbase.HBaseConfiguration.create)
exit_code = JobRunner::Tool.new(Dir.pwd).run(java.lang.System.err)
# Threads of HBase and ZooKeeper may hold the JVM (HB74).
java.lang.Runtime.getRuntime.halt(exit_code)
