# More commands for plain-client.rb, with which a test restarts the servers of a cluster under clients.

# Moves all regions away from the server that has run longest, as graceful_stop.sh does, and answers its port.
def unload_oldest_server
  oldest, other = plain_admin.getRegionServers.sort_by(&:getStartcode)
  plain_admin.getRegions(oldest).each { |region| plain_admin.move(region.getEncodedNameAsBytes, other) }
  oldest.getPort
end

def port_of_meta
  plain_connection.getRegionLocator(table_name('hbase:meta')).getRegionLocation(''.to_java_bytes, true).getPort
end

# The first call of a client that has just begun, with HBase's default number of retries.
def read_as_new_client(name, row)
  conf = org.apache.hadoop.hbase.HBaseConfiguration.create
  conf.setInt('hbase.client.retries.number', 15)
  connection = org.apache.hadoop.hbase.client.ConnectionFactory.createConnection(conf)
  found = connection.getTable(table_name(name)).get(org.apache.hadoop.hbase.client.Get.new(row.to_java_bytes))
  org.apache.hadoop.hbase.util.Bytes.toString(found.value)
ensure
  connection&.close
end
