module TemporalHBase
  # Which rows the entries of a WAL touch, by the time of the write: a delete of one version carries the time of the cell
  # that it deletes, and clients set times as they like, so a scan by the times of cells does not see them all.
  class WalRows
    MOST_WAITING = 16

    def initialize(cluster)
      @cluster = cluster
      @waiting = {}
      @lock = Mutex.new
    end

    # One page. An open WAL is read to where its writer has synced.
    def read_wal_rows(request)
      reading = wake(request) || open(request)
      page = read_page(reading, request)
      if reading.hasMore
        keep(request, reading)
        reading = nil
      end
      Json::Written.new(page)
    ensure
      reading.close if reading
    end

    private

    def read_page(reading, request)
      tables = request.fetch('tables').to_java(:string)
      since_ms, until_ms, limit = request.fetch('sinceMs'), request['markersUntilMs'], request.fetch('limit')
      return reading.readMarkers(tables, since_ms, until_ms, limit) { request.stop_if_cancelled } if until_ms
      reading.read(tables, since_ms, limit) { request.stop_if_cancelled }
    end

    def place(request, entries)
      [request.fetch('uri'), entries]
    end

    def wake(request)
      @lock.synchronize { @waiting.delete(place(request, request['fromEntry'] || 0)) }
    end

    # The one that has waited longest makes room, and is opened again if it is wanted after all.
    def keep(request, reading)
      left = @lock.synchronize do
        oldest = @waiting.size >= MOST_WAITING ? @waiting.delete(@waiting.keys.first) : nil
        same = @waiting.delete(place(request, reading.entries))
        @waiting[place(request, reading.entries)] = reading
        [oldest, same].compact
      end
      left.each { |other| other.close }
    end

    def open(request)
      OwnClasses.load
      reading = Java::Temporalhbase::WalRows.new(@cluster.conf, request.fetch('uri'), request['bytes'] || 0)
      reading.skipTo(request['fromEntry'] || 0) { request.stop_if_cancelled }
      reading
    end
  end
end
