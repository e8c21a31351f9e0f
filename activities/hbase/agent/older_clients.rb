module TemporalHBase
  # Gives the client of HBase 1.2 and 1.3 the methods by which the agent reads ranges of rows (HB5). A vendor may have added some
  # of them, so each one is added only where it is missing.
  module OlderClients
    LIMIT = 'temporal-hbase.limit'.freeze

    def self.add(java_class, name, &body)
      java_class.send(:define_method, name, &body) unless java_class.method_defined?(name)
    end

    add(HBClient::Scan, :withStartRow) { |row| setStartRow(row) }
    add(HBClient::Scan, :withStopRow) { |row| setStopRow(row) }
    # The servers do not know this limit. The reader stops at it.
    add(HBClient::Scan, :setLimit) { |rows| setAttribute(LIMIT, rows.to_s.to_java_bytes) }
    add(HBClient::Scan, :getLimit) { String.from_java_bytes(getAttribute(LIMIT)).to_i }
    # `isPartial` is false for a part that a batch has cut off, so only the next part shows where a row ends.
    add(HBClient::Result, :mayHaveMoreCellsInRow) { true }

    # On 2.0 to 2.3, two threads can wait for each other while they initialize this class and its builder (HB147).
    REGION_INFO = 'org.apache.hadoop.hbase.client.RegionInfo'.freeze
    java.lang.Class.forName(REGION_INFO, true, java.lang.Thread.currentThread.getContextClassLoader) if TemporalHBase.java_class?(REGION_INFO)
  end
end
