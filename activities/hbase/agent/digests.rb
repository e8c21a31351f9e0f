module TemporalHBase
  # Digests of what a reader can see: every visible cell and version. `RowDigests.java` computes them.
  class Digests
    CACHING = 1000
    MAX_RANGE_ROWS = 20_000
    MAX_EXACT = 2**53 - 1
    # As a bound: no cell of the family is read.
    WHOLE_FAMILY = MAX_EXACT

    def initialize(cluster)
      @cluster = cluster
    end

    # Every version of every cell of a range. If no family is named, it has all of them.
    def self.scan_of(start_row, stop_row, families = [])
      scan = HBClient::Scan.new
      families.each { |family| scan.addFamily(Descriptors.bytes(family)) }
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

    def self.create(request, is_by_row)
      rules = rules_of(request)
      Java::Temporalhbase::RowDigests.new(rules, is_by_row)
    end

    def self.rules_of(request)
      OwnClasses.load
      expiring = (request['expiring'] || {}).map do |family, rule|
        "#{Hex.encode(Descriptors.bytes(family))} #{rule['beforeMs']} #{rule['minVersions']}"
      end
      names = request['familyNames'] && java.util.HashMap.new(request['familyNames'])
      Java::Temporalhbase::DigestRules.new(expiring.to_java(:string), request['withTags'] ? true : false, names)
    end

    def digest_range(request)
      limit = request.fetch('limit')
      Json::Written.new(digest(request, range_scan(request, limit), limit, false).tellRange(limit))
    end

    def digest_rows(request)
      limit = request['limit'] || MAX_RANGE_ROWS
      digests = request['rows'] ? digest_keys(request) : [digest(request, range_scan(request.fetch('range'), limit), limit, true)]
      Json::Written.new(%("#{digests.map { |each| each.tellRows }.join}"))
    end

    def digest_columns(request)
      rules = Digests.rules_of(request)
      @cluster.key_fan_out.map(request.fetch('rows')) do |asked|
        request.stop_if_cancelled
        scan = bounded(RowParts.scan_of_row(asked['row']), request, asked['beforeTime'] && Integer(asked['beforeTime']))
        RowParts.patiently do |cell_by_cell|
          @cluster.table(request.table) do |table|
            scanner = RowParts.open(table, HBClient::Scan.new(scan), cell_by_cell)
            Java::Temporalhbase::ColumnDigests.read(scanner, rules) { request.stop_if_cancelled }
          end
        end
      end
    end

    # No time range returns such a cell, but this one opens only the files that may have one (HB271). The scan ends at the first
    # row of such a file, which the server counts as filtered.
    def max_timestamp?(request)
      filters = Java::OrgApacheHadoopHbaseFilter
      scan = Digests.scan_of('', '')
      scan.setTimeRange(java.lang.Long::MAX_VALUE - 1, java.lang.Long::MAX_VALUE)
      scan.setFilter(filters::WhileMatchFilter.new(filters::RandomRowFilter.new(-1.0)))
      scan.setScanMetricsEnabled(true)
      @cluster.table(request.table) do |table|
        scanner = table.getScanner(scan)
        begin
          scanner.next
        ensure
          scanner.close
        end
        (scanner.respond_to?(:getScanMetrics) ? scanner : scan).getScanMetrics.countOfRowsFiltered.get > 0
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
      to_ms >= MAX_EXACT ? java.lang.Long::MAX_VALUE : to_ms
    end

    def digest_keys(request)
      OwnClasses.load
      locator = @cluster.connection.getRegionLocator(request.table)
      scans = Java::Temporalhbase::KeyScans.of(locator, request['rows']).to_a
      @cluster.key_fan_out.map(scans) { |scan| digest(request, scan, java.lang.Long::MAX_VALUE, true) }
    ensure
      locator.close if locator
    end

    def digest(request, scan, limit, is_by_row)
      request.stop_if_cancelled
      bounded(scan, request)
      RowParts.patiently do |cell_by_cell|
        digests = Digests.create(request, is_by_row)
        @cluster.table(request.table) do |table|
          # A scanner changes its scan as it goes.
          digests.read(RowParts.open(table, HBClient::Scan.new(scan), cell_by_cell), limit) { request.stop_if_cancelled }
        end
        digests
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
    def range_scan(range, limit)
      scan = Digests.scan_of(range['startRow'], range['stopRow'])
      scan.setCaching([CACHING, limit].min)
      scan
    end

    def new_scan(start_row, stop_row, limit)
      scan = Digests.scan_of(start_row, stop_row)
      scan.setLimit(limit)
      scan.setCaching([CACHING, limit].min)
      scan
    end

    # The bounds that the server applies. `before` takes the place of the request's end.
    def bounded(query, request, before = nil)
      limit_versions(query, request['versions'])
      before ||= request['beforeMs'] && upper_end(request['beforeMs'])
      latest = before || java.lang.Long::MAX_VALUE
      query.setTimeRange(0, latest) if before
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
  end
end
