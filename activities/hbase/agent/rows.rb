module TemporalHBase
  # Single rows. Row keys and values are hex; qualifiers are in HBase's own readable form (`\x00` for other bytes).
  class Rows
    # The cells of one row, which travel to the worker and back in one message.
    class Versions
      MAX_BYTES = 32 << 20
      # A reply ends with the rows that bring it above this size.
      ENOUGH_BYTES = 1 << 20
      attr_reader :found, :bytes

      def initialize(table, remedy = 'is not repaired: copy the table again')
        @table = table
        @remedy = remedy
        @found = []
        @bytes = 0
      end

      def add(part)
        @bytes += HBClient::Result.getTotalSizeOfCells(part)
        if @bytes > MAX_BYTES
          raise Refusal.new('not-offered', "a row of #{@table} has more than #{MAX_BYTES >> 20} MB, and #{@remedy}")
        end
        part.rawCells.each do |cell|
          @found << { 'family' => HBUtil::Bytes.toString(HB::CellUtil.cloneFamily(cell)),
                      'qualifier' => Hex.encode(HB::CellUtil.cloneQualifier(cell)),
                      'time' => cell.getTimestamp.to_s, 'value' => Hex.encode(HB::CellUtil.cloneValue(cell)),
                      'tags' => cell.getTagsLength > 0 ? Hex.encode(Digests.tags_of(cell)) : nil }
        end
      end

      def end_row(_part); end
    end

    POLL_SECONDS = 0.04

    def initialize(cluster, tables)
      @cluster = cluster
      @tables = tables
    end

    def rows?(request)
      return @tables.stored?(request.table) unless @tables.enabled?(request.table)
      scan = HBClient::Scan.new
      scan.setCaching(1)
      scan.setFilter(Java::OrgApacheHadoopHbaseFilter::FirstKeyOnlyFilter.new)
      scan.setCacheBlocks(false)
      @cluster.table(request.table) do |table|
        scanner = table.getScanner(scan)
        begin
          !scanner.next.nil?
        ensure
          scanner.close
        end
      end
    end

    def put_row(request)
      put = HBClient::Put.new(Hex.decode(request.fetch('row')))
      put.addColumn(Descriptors.bytes(request.fetch('family')), HBUtil::Bytes.toBytesBinary(request.fetch('qualifier')),
                    Hex.decode(request.fetch('value')))
      @cluster.table(request.table) { |table| request.change { table.put(put) } }
      nil
    end

    def read_row(request)
      result = @cluster.table(request.table) { |table| table.get(HBClient::Get.new(Hex.decode(request.fetch('row')))) }
      result.isEmpty ? nil : result.rawCells.map { |cell| describe(cell) }
    end

    def read_small_rows(request)
      read_cells(request.table, request.fetch('rows')).map { |cells| cells.map { |cell| describe(cell) } }
    end

    def list_missing_values(request)
      wanted = request.fetch('wanted')
      until_ms = TemporalHBase.monotonic_ms + request.fetch('withinMs')
      missing = wanted.keys
      loop do
        values = read_cells(request.table, missing).map { |cells| cells.map { |cell| Hex.encode(HB::CellUtil.cloneValue(cell)) } }
        missing = missing.zip(values).select { |row, found| (wanted[row] & found).empty? }.map { |row, _| row }
        return missing if missing.empty? || TemporalHBase.monotonic_ms >= until_ms
        sleep POLL_SECONDS
        request.stop_if_cancelled
      end
    end

    # Every visible version. Qualifiers are hex here and times are text, so that a copy is exact: clients may stamp by
    # nanoseconds, beyond what a number of JSON carries.
    def read_versions(request)
      read = []
      request.fetch('rows').each_slice(Cluster::KEY_FAN_OUT) do |rows|
        read.concat(@cluster.key_fan_out.map(rows) { |row| read_row_versions(request, row) })
        break if read.inject(0) { |sum, versions| sum + versions.bytes } > Versions::ENOUGH_BYTES
      end
      read.map { |versions| versions.found }
    end

    def read_rows(request)
      RowParts.patiently do |cell_by_cell|
        page = RowPage.new(request.table, request.fetch('limit'))
        scan = Digests.scan_of(request['startRow'], request['stopRow'], request.fetch('families'))
        scan.setCaching(request.fetch('limit'))
        @cluster.table(request.table) do |table|
          catch(:full) { RowParts.read(request, RowParts.open(table, scan, cell_by_cell), request.fetch('limit'), page) }
        end
        page.tell
      end
    end

    def read_markers(request)
      scan = RowParts.scan_of_row(request.fetch('row'))
      scan.setRaw(true)
      scan.setFilter(Java::OrgApacheHadoopHbaseFilter::KeyOnlyFilter.new)
      markers = NewestMarkers.new
      @cluster.table(request.table) { |table| RowParts.read(request, RowParts.open(table, scan, false), 1, markers) }
      markers.tell
    end

    # At once, so that no reader sees half of it, unless it has tags or a cluster ID: only a batch carries those on every line
    # (HB153, HB267). A delete is of this very version.
    def write_versions(request)
      row = Hex.decode(request.fetch('row'))
      put = HBClient::Put.new(row)
      request.fetch('puts').each { |cell| put.add(to_key_value(row, cell)) }
      delete = HBClient::Delete.new(row)
      request.fetch('deletes').each { |cell| delete.addColumn(*place(cell)) }
      (request['columnDeletes'] || []).each { |cell| delete.addColumns(*place(cell)) }
      changes = [put, delete].reject { |mutation| mutation.isEmpty }
      mark = request['clusterId'] && java.util.ArrayList.new([java.util.UUID.fromString(request['clusterId'])])
      changes.each { |mutation| mutation.setClusterIds(mark) } if mark
      needs_batch = mark || request.fetch('puts').any? { |cell| !cell['tags'].to_s.empty? }
      @cluster.table(request.table) do |table|
        request.change { needs_batch ? write_batch(table, changes) : write_at_once(table, row, changes) }
      end
      nil
    end

    # The key stands in its region whatever the split points are: the start key and a little more.
    def put_sentinels(request)
      value = Hex.decode(request.fetch('value'))
      write_each_region(request, request['name'] || 'sentinel', value).map { |row, _| Hex.encode(row) }
    end

    # A region server stamps a put that names no time, so the stored cell tells its clock.
    def read_written_clocks(request)
      written = write_each_region(request, 'clock', ''.to_java_bytes)
      cells = read_cells(request.table, written.map { |row, _| Hex.encode(row) })
      clocks = Hash[written.map { |_, server| server }.zip(cells.map { |of_row| of_row[0].getTimestamp })]
      clocks.map { |server, clock| { 'server' => server, 'clockMs' => clock, 'exact' => true } }
    end

    private

    def read_cells(name, rows)
      gets = java.util.ArrayList.new(rows.map { |row| HBClient::Get.new(Hex.decode(row)) })
      @cluster.table(name) { |table| table.get(gets) }.map { |result| result.isEmpty ? [] : result.rawCells.to_a }
    end

    def read_row_versions(request, row)
      RowParts.patiently do |cell_by_cell|
        versions = Versions.new(request.table)
        scan = RowParts.scan_of_row(row)
        @cluster.table(request.table) { |table| RowParts.read(request, RowParts.open(table, scan, cell_by_cell), 1, versions) }
        versions
      end
    end

    def place(cell)
      [Descriptors.bytes(cell['family']), Hex.decode(cell['qualifier']), Integer(cell['time'])]
    end

    def write_batch(table, changes)
      table.batch(java.util.ArrayList.new(changes), java.lang.Object[changes.size].new)
    end

    def write_at_once(table, row, changes)
      mutations = HBClient::RowMutations.new(row)
      changes.each { |mutation| mutations.add(mutation) }
      table.mutateRow(mutations)
    end

    def to_key_value(row, cell)
      family, qualifier, time = place(cell)
      HB::KeyValue.new(row, family, qualifier, time, HB::KeyValue::Type::Put, Hex.decode(cell['value']), Hex.decode(cell['tags'] || ''))
    end

    def write_each_region(request, suffix, value)
      table = request.table
      family = @tables.first_family(table)
      @cluster.fan_out.map(@tables.locations(table)) do |location|
        row = Hex.decode(Hex.encode(@tables.region_info(location).getStartKey) + '00' + suffix.unpack('H*')[0])
        put = HBClient::Put.new(row)
        put.addColumn(family, Descriptors.bytes(suffix), value)
        @cluster.table(table) { |open| request.change { open.put(put) } }
        [row, location.getServerName.to_s]
      end
    end

    def describe(cell)
      { 'family' => HBUtil::Bytes.toString(HB::CellUtil.cloneFamily(cell)),
        'qualifier' => HBUtil::Bytes.toStringBinary(HB::CellUtil.cloneQualifier(cell)),
        'timestampMs' => cell.getTimestamp, 'value' => Hex.encode(HB::CellUtil.cloneValue(cell)) }
    end
  end
end
