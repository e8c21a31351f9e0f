# More commands for plain-client.rb, with which a test copies a descriptor as applications do, and looks at the jar that it names.

def jar_of(name)
  plain_admin.getDescriptor(table_name(name)).getCoprocessorDescriptors.map { |one| one.getJarPath.get }.join(' ')
end

# The name and the SHA-256 of each file in the folder of that jar.
def files_beside(jar)
  folder = org.apache.hadoop.fs.Path.new(jar).getParent
  files = folder.getFileSystem(plain_connection.getConfiguration)
  return '' unless files.exists(folder)
  files.listStatus(folder).map do |status|
    content = status.isFile ? String.from_java_bytes(files.open(status.getPath).readAllBytes) : ''
    "#{status.getPath.getName}=#{Digest::SHA256.hexdigest(content)}"
  end.join(' ')
end

def create_like(name, model)
  client = org.apache.hadoop.hbase.client
  copy = client.TableDescriptorBuilder.copy(table_name(name), plain_admin.getDescriptor(table_name(model)))
  plain_admin.createTable(client.TableDescriptorBuilder.newBuilder(copy).setReadOnly(false).build)
end

# Gives the server that has started last the regions of this table and no others, and answers the tables of its regions.
def isolate_on_newest_server(name)
  other, newest = plain_admin.getRegionServers.sort_by(&:getStartcode)
  strangers = plain_admin.getRegions(newest).reject { |region| region.getTable == table_name(name) }
  strangers.each { |region| plain_admin.move(region.getEncodedNameAsBytes, other) }
  plain_admin.getRegions(other).select { |region| region.getTable == table_name(name) }
             .each { |region| plain_admin.move(region.getEncodedNameAsBytes, newest) }
  plain_admin.getRegions(newest).map { |region| region.getTable.to_s }.join(' ')
end
