module TemporalHBase
  # The sequence IDs of regions. A write without WAL takes one, and no WAL has it (HB264).
  class SequenceIds
    FLUSH_TRIES = 20
    FLUSH_PAUSE_SECONDS = 0.25

    def initialize(cluster, tables, servers)
      @cluster = cluster
      @tables = tables
      @servers = servers
    end

    def read_last_ids(request)
      tables = @cluster.fan_out.map(request.fetch('tables')) { |name| [name, locate(name)] }.select { |_, found| found }
      ids = @cluster.fan_out.map(tables.map { |_, found| found }.flatten) { |location| @servers.read_last_id(location) }
      tables.map do |name, found|
        regions = found.map { |location| name_of(location) }.zip(ids.shift(found.size))
        open, closed = regions.partition { |_, id| id }
        { 'table' => name, 'ids' => Hash[open], 'closed' => closed.map { |region, _| region } }
      end
    end

    def list_rows_by_ids(request)
      OwnClasses.load
      root = Root.new(@cluster, nil)
      asked = request.fetch('regions')
      tables = Hash[asked.map { |one| one['table'] }.uniq.map { |name| [name, describe(HB::TableName.valueOf(name))] }]
      @cluster.bulk_fan_out_for(request).map(asked) do |one|
        rows = Java::TemporalhbaseFiles::RowsByIds.new(one['ids'], request.fetch('limit'))
        why = read_region(request, root, tables[one['table']], one['region'], rows)
        why ? { 'whyNot' => why, 'hasMatch' => rows.hasMatch } : Json::Written.new(rows.tell)
      end
    end

    private

    # Answers nil for a table that is disabled or dropped.
    def locate(name)
      table = HB::TableName.valueOf(name)
      @tables.enabled?(table) ? @tables.locations(table) : nil
    rescue HB::TableNotFoundException
      nil
    end

    def name_of(location)
      @tables.region_info(location).getEncodedName
    end

    def describe(table)
      descriptor = @cluster.admin { |admin| Descriptors.of(admin).read(admin, table) }
      { :name => table, :read_only => descriptor.isReadOnly, :families => descriptor.getColumnFamilies.map { |family| family.getName },
        :locations => Hash[@tables.locations(table).map { |location| [name_of(location), location] }] }
    end

    # Answers why the files cannot name the rows, or nil.
    def read_region(request, root, table, region, rows)
      location = table[:locations][region]
      return 'it could not be flushed' unless location && flush(request, location, table[:read_only])
      folder = "archive/data/#{table[:name].getNamespaceAsString}/#{table[:name].getQualifierAsString}/#{region}"
      table[:families].each do |family|
        names = @servers.list_files(location, family)
        return 'it has closed' if names.nil?
        # Links and references stand for files from before the region first opened.
        names.reject { |name| name =~ /[=.]/ }.each do |name|
          why = read_file(request, root, "#{folder}/#{HBUtil::Bytes.toString(family)}/#{name}", rows)
          return why if why
        end
      end
      nil
    end

    # A READONLY region has nothing in memory, and logs no flush.
    def flush(request, location, is_read_only)
      FLUSH_TRIES.times do
        is_flushed = request.change { @servers.flush(location) }
        return false if is_flushed.nil?
        return true if is_flushed || is_read_only
        sleep FLUSH_PAUSE_SECONDS
      end
      false
    end

    # The gateway may lack the right, the key or the codec for a file that the servers read.
    def read_file(request, root, path, rows)
      rows.read(root.conf, root.files, path) { request.stop_if_cancelled }
    rescue Java::JavaIo::IOException, Java::JavaLang::RuntimeException, Java::JavaLang::LinkageError => e
      request.stop_if_cancelled
      "the gateway cannot read #{path.split('/').last}: #{ErrorReport.name(e)}: #{ErrorReport.clip(e.message)}"
    end
  end
end
