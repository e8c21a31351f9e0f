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

# Moves the only region of a table to the server that has started last, and answers the number of regions there.
def move_to_newest_server(name)
  server = plain_admin.getRegionServers.max_by(&:getStartcode)
  plain_admin.move(regions(name).first.getEncodedNameAsBytes, server)
  plain_admin.getRegions(server).size
end
