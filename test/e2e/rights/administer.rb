# An administrator of one cluster. Takes the commands of docs/security.md, one in each line, and prints DONE after each: a process for
# each would take a quarter of an hour. `take-all` takes back what they gave, and `table NAME` creates one with rows.
require 'java'

HB = org.apache.hadoop.hbase
ACCESS = HB.security.access
ACTIONS = { 'R' => 'READ', 'W' => 'WRITE', 'C' => 'CREATE', 'A' => 'ADMIN' }
USER = 'ops'
CONF = HB.HBaseConfiguration.create
CONNECTION = HB.client.ConnectionFactory.createConnection(CONF)
ADMIN = CONNECTION.getAdmin

def hdfs(line)
  superuser = org.apache.hadoop.security.UserGroupInformation.createRemoteUser('hdfs')
  action = java.security.PrivilegedExceptionAction.impl { org.apache.hadoop.fs.FsShell.new(CONF).run(line.split.to_java(:string)) }
  raise "failed: #{line}" unless superuser.java_send(:doAs, [java.security.PrivilegedExceptionAction], action) == 0
end

def permission(letters, namespace)
  builder = namespace ? ACCESS::Permission.newBuilder(namespace) : ACCESS::Permission.newBuilder
  builder.withActions(*letters.chars.map { |letter| ACCESS::Permission::Action.valueOf(ACTIONS.fetch(letter)) }).build
end

# Servers hear of it by ZooKeeper.
def await(expected, permissions)
  sleep 0.05 until ADMIN.hasUserPermissions(USER, permissions).all? { |has| has == expected }
end

def grant(letters, namespace)
  ADMIN.grant(ACCESS::UserPermission.new(USER, permission(letters, namespace)), true)
  await(true, [permission(letters, namespace)])
end

def take_all
  [nil, 'shop'].each { |namespace| ADMIN.revoke(ACCESS::UserPermission.new(USER, permission('RWCA', namespace))) }
  await(false, ACTIONS.keys.map { |letter| permission(letter, 'shop') })
  %w[/hbase /backups /hbase/.hbase-snapshot /hbase/.hbase-snapshot/.tmp /hbase/archive].each { |path| hdfs("-setfacl -x user:#{USER} #{path}") }
end

def create_table(name)
  table = HB.TableName.valueOf(name)
  # Otherwise a migration sets the scope, and gets all rights on the table by that (HB124).
  family = HB.client.ColumnFamilyDescriptorBuilder.newBuilder('a'.to_java_bytes).setScope(1).build
  ADMIN.createTable(HB.client.TableDescriptorBuilder.newBuilder(table).setColumnFamily(family).build)
  rows = CONNECTION.getTable(table)
  %w[1 2 3].each { |row| rows.put(HB.client.Put.new(row.to_java_bytes).addColumn(family.getName, family.getName, family.getName)) }
end

ADMIN.createNamespace(HB.NamespaceDescriptor.create('shop').build)
$stdout.sync = true
$stdin.each_line do |line|
  case line.strip
  when /\Ahdfs dfs (.*)/ then hdfs($1)
  when /\Agrant '#{USER}', '(\w+)'(?:, '@(\w+)')?\z/ then grant($1, $2)
  when /\Atable (\S+)/ then create_table($1)
  when 'take-all' then take_all
  else raise "unknown: #{line}"
  end
  puts 'DONE'
end
java.lang.Runtime.getRuntime.halt(0)
