module TemporalHBase
  # Digests of what a reader can see: every visible cell and version. A cell enters sha-256 as its KeyValue bytes
  # without tags and sequence id (lengths, row, family, qualifier, timestamp, type, value), which are the same in every
  # line, so equal content has equal digests across versions. With `withTags` its tags follow.
  class Digests
    CACHING = 1000
    MAX_RANGE_ROWS = 20_000
    MOST_EXACT = 2**53 - 1
    # As a bound: no cell of the family is read.
    WHOLE_FAMILY = MOST_EXACT
    # Rows that are asked for at once: few at first, then as many as hold so much.
    FIRST_GETS = 20
    MOST_GETS = 500
    GET_BYTES = 16 << 20
    GET_CELLS = 1000

    def initialize(cluster)
      @cluster = cluster
    end

    # Every version of every cell of a range.
    def self.scan_of(start_row, stop_row)
      scan = HBClient::Scan.new
      scan.withStartRow(Hex.decode(start_row || ''))
      scan.withStopRow(Hex.decode(stop_row || ''))
      scan.setCacheBlocks(false)
      all_versions(scan)
    end

    def self.all_versions(query)
      query.respond_to?(:readAllVersions) ? query.readAllVersions : query.setMaxVersions
      query
    end

    def self.tags_of(cell)
      OwnClasses.load
      Java::Temporalhbase::CellTags.of(HB::KeyValueUtil.ensureKeyValue(cell))
    end

    def digest_range(request)
      limit = request.fetch('limit')
      RowParts.patiently do |cell_by_cell|
        page = Page.new(limit, request['expiring'], request['withTags'])
        read_range(request, range_scan(request, request, limit), limit, page, cell_by_cell)
        page.answer
      end
    end

    def digest_rows(request)
      RowParts.patiently do |cell_by_cell|
        each = EachRow.new(request['expiring'], request['withTags'])
        if request['rows'].nil?
          read_range(request, range_scan(request, request.fetch('range'), MAX_RANGE_ROWS), MAX_RANGE_ROWS, each, cell_by_cell)
        elsif cell_by_cell
          request['rows'].each { |row| read_row(request, row, each, true) }
        else
          read_rows(request, request['rows'], each)
        end
        each.found
      end
    end

    # A raw scan, delete markers included, since a scan of visible cells shows nothing for a deleted older cell and
    # nothing for a put with an old time (H3).
    def list_touched_rows(request)
      limit = request.fetch('limit')
      scan = new_scan(request['startRow'], '', limit)
      scan.setRaw(true)
      scan.setTimeRange(request.fetch('fromMs'), upper_end(request.fetch('toMs')))
      scan.setFilter(keys_only)
      rows = []
      each_row(request, scan) { |result| rows << Hex.encode(result.getRow) }
      rows.size < limit ? { 'rows' => rows } : { 'rows' => rows, 'nextRow' => rows.last + '00' }
    end

    private

    # The largest number that JSON carries exactly means: no end. Clients may stamp by nanoseconds.
    def upper_end(to_ms)
      to_ms >= MOST_EXACT ? java.lang.Long::MAX_VALUE : to_ms
    end

    def read_range(request, scan, limit, reader, cell_by_cell)
      @cluster.table(request.table) { |table| RowParts.read(request, RowParts.open(table, scan, cell_by_cell), limit, reader) }
    end

    def read_row(request, row, reader, cell_by_cell)
      read_range(request, bounded(RowParts.scan_of_row(row), request), 1, reader, cell_by_cell)
    end

    # A get cannot be answered in parts. So it brings only the first cells, and a row that may have more is scanned.
    def read_rows(request, rows, reader)
      size = FIRST_GETS
      until rows.empty?
        request.stop_if_cancelled
        gets = rows.first(size).map { |row| bounded(HBClient::Get.new(Hex.decode(row)), request) }
        gets.each { |get| get.setMaxResultsPerColumnFamily(GET_CELLS) }
        rows = rows.drop(size)
        found = @cluster.table(request.table) { |table| table.get(java.util.ArrayList.new(gets)) }.reject { |result| result.isEmpty }
        found.each do |result|
          next read_row(request, Hex.encode(result.getRow), reader, false) if result.size >= GET_CELLS
          reader.add(result)
          reader.end_row(result)
        end
        bytes = found.inject(1) { |sum, result| sum + HBClient::Result.getTotalSizeOfCells(result) }
        size = [[GET_BYTES * gets.size / bytes, 1].max, MOST_GETS].min
      end
    end

    # The client's scanner counts the scan's own limit down.
    def each_row(request, scan)
      limit = scan.getLimit
      rows = 0
      @cluster.table(request.table) do |table|
        scanner = table.getScanner(scan)
        begin
          while rows < limit && (result = scanner.next)
            yield result
            rows += 1
            request.stop_if_cancelled if rows % CACHING == 0
          end
        ensure
          scanner.close
        end
      end
    end

    # It has no limit of its own: the reader counts the rows, whose parts a server might count as rows.
    def range_scan(request, range, limit)
      scan = Digests.scan_of(range['startRow'], range['stopRow'])
      scan.setCaching([CACHING, limit].min)
      bounded(scan, request)
    end

    def new_scan(start_row, stop_row, limit)
      scan = Digests.scan_of(start_row, stop_row)
      scan.setLimit(limit)
      scan.setCaching([CACHING, limit].min)
      scan
    end

    # Cells older than a family's bound are left out by the server: they may expire between the two sides' scans.
    def bounded(query, request)
      limit_versions(query, request['versions'])
      latest = request['beforeMs'] ? upper_end(request['beforeMs']) : java.lang.Long::MAX_VALUE
      query.setTimeRange(0, latest) if request['beforeMs']
      (request['ignoreBeforeMs'] || {}).each do |family, from_ms|
        query.setColumnFamilyTimeRange(Descriptors.bytes(family), from_ms == WHOLE_FAMILY ? latest : [from_ms, latest].min, latest)
      end
      query
    end

    def limit_versions(query, versions)
      return Digests.all_versions(query) unless versions
      query.respond_to?(:readVersions) ? query.readVersions(versions) : query.setMaxVersions(versions)
    end

    def keys_only
      filters = Java::OrgApacheHadoopHbaseFilter
      list = filters::FilterList.new
      list.addFilter(filters::FirstKeyOnlyFilter.new)
      list.addFilter(filters::KeyOnlyFilter.new)
      list
    end

    # One digest of all rows of a page, however they are read.
    class Page
      def initialize(limit, expiring = nil, with_tags = false)
        @limit = limit
        @sha = Sha.new(expiring, with_tags)
        @rows = 0
      end

      def add(part)
        @sha.add(part)
      end

      def end_row(part)
        @rows += 1
        @last = part
      end

      def answer
        { 'rows' => @rows, 'cells' => @sha.cells, 'digest' => @sha.take, 'lastRow' => @last && Hex.encode(@last.getRow),
          'done' => @rows < @limit }
      end
    end

    # A digest for each row.
    class EachRow
      attr_reader :found

      def initialize(expiring, with_tags)
        @sha = Sha.new(expiring, with_tags)
        @found = []
      end

      def add(part)
        @sha.add(part)
      end

      def end_row(part)
        @found << { 'row' => Hex.encode(part.getRow), 'cells' => @sha.cells, 'digest' => @sha.take }
      end
    end

    class Sha
      FIXED_BYTES = 8
      attr_reader :cells

      # `expiring` has, by family, the time before which only the newest `minVersions` versions of a column count.
      def initialize(expiring, with_tags)
        @digest = java.security.MessageDigest.getInstance('SHA-256')
        @cells = 0
        @key_values = HB::KeyValueUtil
        @expiring = expiring
        @with_tags = with_tags
      end

      def add(result)
        result.rawCells.each do |cell|
          next if @expiring && expiring?(cell)
          cell = @key_values.ensureKeyValue(cell) unless cell.is_a?(HB::KeyValue)
          @digest.update(cell.getBuffer, cell.getOffset, FIXED_BYTES + cell.getKeyLength + cell.getValueLength)
          @digest.update(Digests.tags_of(cell)) if @with_tags && cell.getTagsLength > 0
          @cells += 1
        end
      end

      # The digest so far; counts from 0 again.
      def take
        text = Hex.encode(@digest.digest)
        @cells = 0
        text
      end

      private

      def expiring?(cell)
        same = @before && HBUtil::Bytes.equals(HB::CellUtil.cloneRow(@before), HB::CellUtil.cloneRow(cell)) && HB::CellUtil.matchingColumn(@before, cell)
        @version = same ? @version + 1 : 1
        @before = cell
        rule = @expiring[HBUtil::Bytes.toString(HB::CellUtil.cloneFamily(cell))]
        !rule.nil? && @version > rule['minVersions'] && cell.getTimestamp < rule['beforeMs']
      end
    end
  end
end
