module TemporalHBase
  # The sequence IDs of regions. A write without WAL takes one, and no WAL has it (HB264).
  class SequenceIds
    FLUSH_TRIES = 20
    FLUSH_PAUSE_SECONDS = 0.25
    Unreadable = Class.new(StandardError)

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
      names = asked.select { |one| open?(one) }.map { |one| one['table'] }.uniq
      tables = Hash[names.map { |name| [name, describe(HB::TableName.valueOf(name))] }]
      @cluster.bulk_fan_out_for(request).map(asked) do |one|
        answer(request, root, tables[one['table']], one)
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
      { :read_only => descriptor.isReadOnly, :families => descriptor.getColumnFamilies.map { |family| family.getName },
        :locations => Hash[@tables.locations(table).map { |location| [name_of(location), location] }] }
    end

    def open?(asked)
      !asked['flushed'] || asked['flushed'].key?('untilId')
    end

    def answer(request, root, table, asked)
      rows = Java::TemporalhbaseFiles::RowsByIds.new(asked['ids'], request.fetch('limit'))
      why = read_flushed(request, root, asked, rows)
      why ||= read_region(request, root, table, asked, rows) if open?(asked)
      why ? { 'whyNot' => why, 'hasMatch' => rows.hasMatch } : Json::Written.new(rows.tell)
    rescue Unreadable => e
      { 'whyNot' => e.message, 'hasMatch' => rows.hasMatch, 'isUnreadable' => true }
    end

    def folder_of(asked)
      table = HB::TableName.valueOf(asked['table'])
      "data/#{table.getNamespaceAsString}/#{table.getQualifierAsString}/#{asked['region']}"
    end

    # Answers why the files cannot name the rows, or nil. The table may be gone, so its folders tell the families.
    def read_flushed(request, root, asked, rows)
      names = asked['flushed'] ? asked['flushed']['files'] : []
      return nil if names.empty?
      folder = folder_of(asked)
      stores = [root.path, root.archive].map { |base| root.children(HadoopFs::Path.new(base, folder)) }.flatten
      found = stores.select { |store| store.isDirectory }.map { |store| root.children(store.getPath) }.flatten
      families = Hash[found.map { |file| [file.getPath.getName, file.getPath.getParent.getName] }]
      reasons = names.map do |name|
        next "HBase has deleted its flushed file #{name}" unless families[name]
        read_file(request, root, "archive/#{folder}/#{families[name]}/#{name}", rows, 0, true)
      end
      reasons.compact.first
    rescue Java::JavaIo::IOException => e
      raise Unreadable, "the gateway cannot list #{folder}: #{ErrorReport.name(e)}: #{ErrorReport.clip(e.message)}"
    end

    # Answers why the files cannot name the rows, or nil.
    def read_region(request, root, table, asked, rows)
      location = table[:locations][asked['region']]
      older = location && table[:families].map { |family| @servers.list_files(location, family) }.flatten
      return 'it could not be flushed' unless location && flush(request, location, table[:read_only])
      known_id = asked['flushed'] ? asked['flushed']['untilId'] : 0
      table[:families].each do |family|
        names = @servers.list_files(location, family)
        return 'it has closed' if names.nil? || older.include?(nil)
        # Links and references stand for files from before the region first opened.
        names.reject { |name| name =~ /[=.]/ }.each do |name|
          path = "archive/#{folder_of(asked)}/#{HBUtil::Bytes.toString(family)}/#{name}"
          why = read_file(request, root, path, rows, known_id, !older.include?(name))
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
    def read_file(request, root, path, rows, known_id, is_flushed)
      rows.read(root.conf, root.files, path, known_id, is_flushed) { request.stop_if_cancelled }
    rescue Java::JavaIo::FileNotFoundException
      "HBase has deleted its file #{path.split('/').last}"
    rescue Java::JavaIo::IOException, Java::JavaLang::RuntimeException, Java::JavaLang::LinkageError => e
      request.stop_if_cancelled
      raise Unreadable, "the gateway cannot read #{path.split('/').last}: #{ErrorReport.name(e)}: #{ErrorReport.clip(e.message)}"
    end
  end
end
