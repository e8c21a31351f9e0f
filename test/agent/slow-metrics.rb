# Prints as JSON what the agent reads from the metrics page on this port.
agent, port = ARGV
load agent

cluster = Struct.new(:conf).new(org.apache.hadoop.conf.Configuration.new)
puts TemporalHBase::Json.dump(TemporalHBase::Facts.new(cluster).send(:unlogged, '127.0.0.1', port.to_i))
