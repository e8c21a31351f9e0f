module TemporalHBase
  # Who may do what with tables and namespaces. HBase keeps it in a table, which is read as it is: its own client asks for
  # more rights to tell the same. Only that client writes to it.
  class Permissions
    TABLE = 'hbase:acl'
    FAMILY = 'l'
    ACTIONS = { 'R' => 'READ', 'W' => 'WRITE', 'X' => 'EXEC', 'C' => 'CREATE', 'A' => 'ADMIN' }

    def initialize(cluster, limits)
      @cluster = cluster
      @limits = limits
    end

    def list(tables)
      rows = tables.map { |table| [table.getNameAsString, "table #{table.getNameAsString}"] }
      read_rows(rows + tables.map { |table| table.getNamespaceAsString }.uniq.map { |name| ["@#{name}", "namespace #{name}"] })
    end

    # The row that is named after the table itself has the grants on everything.
    def list_global
      read_rows([[TABLE, 'global']])
    end

    # Without it there may be a table all the same, which no one asks.
    def enabled?
      Java::OrgApacheHadoopHbaseSecurityAccess::AccessControlClient.isAuthorizationEnabled(@cluster.connection)
    end

    # The families that this user may not read whole, each as `table/family`. HBase tells that from 2.2 on. Without its table of
    # grants, another system such as Ranger decides, of which the master knows nothing.
    def list_unreadable(tables)
      return [] unless @cluster.admin { |admin| admin.respond_to?(:hasUserPermissions) } && enabled? && @limits.exists?(TABLE)
      places = tables.map { |one| one['families'].map { |family| [one['table'], family] } }.flatten(1)
      wanted = java.util.ArrayList.new(places.map { |table, family| read_permission(table, family) })
      allowed = @cluster.admin { |admin| admin.hasUserPermissions(wanted) }.to_a
      places.zip(allowed).reject { |_, is_allowed| is_allowed }.map { |place, _| place.join('/') }
    end

    # What the user may do already stays.
    def grant(request)
      change(:grant, request, request.fetch('actions'))
    end

    # Without actions, HBase removes the user's whole entry for this place.
    def revoke(request)
      change(:revoke, request, '')
    end

    private

    def read_permission(table, family)
      builder = Java::OrgApacheHadoopHbaseSecurityAccess::Permission.newBuilder(HB::TableName.valueOf(table))
      builder.withFamily(Descriptors.bytes(family)).withActions(action('R')).build
    end

    def change(method, request, letters)
      kind, name = request.fetch('subject').split(' ', 2)
      actions = letters.split('').map { |letter| action(letter) }.to_java(Java::OrgApacheHadoopHbaseSecurityAccess::Permission::Action)
      place = kind == 'namespace' ? [name, request.fetch('user')] : [HB::TableName.valueOf(name), request.fetch('user'), part(request, 'family'), part(request, 'qualifier')]
      request.change { Java::OrgApacheHadoopHbaseSecurityAccess::AccessControlClient.send(method, @cluster.connection, *(place + [actions])) }
      nil
    end

    # [[row, subject], ...]
    def read_rows(rows)
      return [] unless @limits.exists?(TABLE)
      gets = java.util.ArrayList.new
      rows.each { |row, _| gets.add(HBClient::Get.new(Descriptors.bytes(row)).addFamily(Descriptors.bytes(FAMILY))) }
      results = @cluster.table(HB::TableName.valueOf(TABLE)) { |table| table.get(gets) }
      rows.zip(results.to_a).map { |(_, subject), result| result.isEmpty ? [] : result.listCells.map { |cell| describe(subject, cell) } }.flatten
    end

    # `<user>`, `<user>,<family>` or `<user>,<family>,<qualifier>`; the value has a letter for each action.
    def describe(subject, cell)
      user, family, qualifier = text(HB::CellUtil.cloneQualifier(cell)).split(',', 3)
      entry = { 'subject' => subject, 'user' => user, 'actions' => text(HB::CellUtil.cloneValue(cell)) }
      entry['family'] = family if family
      entry['qualifier'] = qualifier if qualifier
      entry
    end

    def text(bytes)
      HBUtil::Bytes.toString(bytes)
    end

    def action(letter)
      Java::OrgApacheHadoopHbaseSecurityAccess::Permission::Action.valueOf(ACTIONS.fetch(letter))
    end

    def part(request, name)
      request[name] && Descriptors.bytes(request[name])
    end
  end
end
