module TemporalHBase
  # Reads Phoenix's catalogue as an HBase table: a client of Phoenix would create or upgrade it.
  class Phoenix
    PROTOCOLS = %w[coprocessorclient coprocessor].map { |part| "org.apache.phoenix.#{part}.MetaDataProtocol" }
    FAMILY, TYPE, COLUMNS = %w[0 TABLE_TYPE COLUMN_COUNT].map { |name| name.to_java_bytes }

    def initialize(cluster)
      @cluster = cluster
    end

    def read_phoenix(request)
      types = @cluster.table(HB::TableName.valueOf(request.fetch('table'))) { |table| types_in(table) }
      { 'version' => version, 'tables' => types.count('u'), 'indexes' => types.count('i'), 'views' => types.count('v'),
        'systemTables' => types.count('s') }
    end

    private

    # Rows that link two tables have a type too, but no count of columns.
    def types_in(table)
      scanner = table.getScanner(HBClient::Scan.new.addColumn(FAMILY, TYPE).addColumn(FAMILY, COLUMNS))
      scanner.select { |row| row.size == 2 }.map { |row| String.from_java_bytes(row.getValue(FAMILY, TYPE)) }
    ensure
      scanner.close if scanner
    end

    # Its third number is 0 in 5.1.3 and in 5.2.1.
    def version
      name = PROTOCOLS.find { |one| TemporalHBase.java_class?(one) }
      return nil if name.nil?
      protocol = java.lang.Class.forName(name, true, java.lang.Thread.currentThread.getContextClassLoader)
      %w[MAJOR MINOR].map { |part| protocol.getField("PHOENIX_#{part}_VERSION").get(nil) }.join('.')
    end
  end
end
