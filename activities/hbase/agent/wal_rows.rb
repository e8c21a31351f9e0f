module TemporalHBase
  # Which rows the entries of a WAL touch, by the time of the write: a delete of one version carries the time of the cell
  # that it deletes, and clients set times as they like, so a scan by the times of cells does not see them all.
  class WalRows
    MAX_WAITING = 16

    def initialize(cluster)
      @cluster = cluster
      @waiting = {}
      @lock = Mutex.new
    end

    # One page. An open WAL is read to where its writer has synced.
    def read_wal_rows(request)
      reading = wake(request) || open(request)
      page = reading.read(request.fetch('limit')) { request.stop_if_cancelled }
      if reading.hasMore
        keep(request, reading)
        reading = nil
      end
      Json::Written.new(page)
    ensure
      reading.close if reading
    end

    private

    # A reader remembers its question, so only the same question may continue with it.
    def place(request, entries)
      %w[uri tables sinceMs markersUntilMs futureFromMs sums closedAtMs withIds counted only].map { |name| request[name] } + [entries]
    end

    def wake(request)
      @lock.synchronize { @waiting.delete(place(request, request['fromEntry'] || 0)) }
    end

    # The one that has waited longest makes room, and is opened again if it is wanted after all.
    def keep(request, reading)
      left = @lock.synchronize do
        oldest = @waiting.size >= MAX_WAITING ? @waiting.delete(@waiting.keys.first) : nil
        same = @waiting.delete(place(request, reading.entries))
        @waiting[place(request, reading.entries)] = reading
        [oldest, same].compact
      end
      left.each { |other| other.close }
    end

    def open(request)
      OwnClasses.load
      tables = request.fetch('tables').to_java(:string)
      reading = Java::TemporalhbaseProof::WalRows.new(@cluster.conf, request.fetch('uri'), request['bytes'] || 0, tables, request.fetch('sinceMs'))
      reading.readMarkersUntil(request['markersUntilMs']) if request['markersUntilMs']
      reading.nameFutureRows(request['futureFromMs']) if request['futureFromMs']
      reading.count(TargetWrites.replicated_cells(request['counted'])) if request['counted']
      reading.readOnly(TargetWrites.replicated_cells(request['only'])) if request['only']
      reading.tellIds if request['withIds']
      (request['closedAtMs'] || {}).each { |region, at_ms| reading.leaveOutBefore(region, at_ms) }
      ask_for_sums(reading, request['sums']) if request['sums']
      reading.skipTo(request['fromEntry'] || 0) { request.stop_if_cancelled }
      reading
    end

    def ask_for_sums(reading, asked)
      asked['tables'].each do |table|
        sums = Java::TemporalhbaseProof::CellSums.new(asked['salt'], table['leftOut'].to_java(:string))
        sums.sumByRow(table['seconds'].join(',')) if table['seconds']
        sums.sumByCell if asked['isByCell']
        reading.sum(table['table'], sums, table['listedFromMs'] || 0, table['listedUntilMs'] || 0)
      end
      reading.listAllIfCutOff if asked['isClosed']
      rules = asked['order']
      return if rules.nil?
      order = Java::TemporalhbaseProof::CellOrder.new(rules['windowMs'], rules['skewMs'], rules['startedMs'], rules['tail'])
      reading.listOrderDependent(order, rules['sampleOneIn'])
    end
  end
end
