module TemporalHBase
  # The writes in the WALs of a migration's target that did not come by replication.
  class TargetWrites
    def self.replicated_cells(asked)
      Java::TemporalhbaseProof::ReplicatedCells.new(asked['sourceId'], asked['leftOut'].to_java(:string))
    end

    def initialize(cluster, wals, files)
      @cluster = cluster
      @wals = wals
      @files = files
      @remembered = RecentlyUsed.new
    end

    def find_local_writes(request)
      OwnClasses.load
      tables = request.fetch('tables')
      found = @cluster.bulk_fan_out_for(request).map(@wals.written_since(request.fetch('walsSinceMs') - Wals::SKEW_MS)) do |status|
        request.stop_if_cancelled
        cells = count_cells(status.getPath, request).select { |table, _| tables.include?(table) }
        cells.map { |table, count| { 'table' => table, 'uri' => status.getPath.to_s, 'cells' => count } }
      end
      found.flatten
    end

    def export_writes(request)
      OwnClasses.load
      writes = open(request.fetch('uri'), request)
      writes.selectArrived(request['seconds'], request['digests']) if request['seconds']
      request.change do
        @files.publish_private(request.fetch('path')) do |out|
          times = writes.export(request.fetch('table'), out) { request.stop_if_cancelled }
          times.getCount == 0 ? nil : "-#{times.getCount}-#{times.getMin}-#{times.getMax}.jsonl"
        end
      end
      nil
    end

    private

    def open(uri, request)
      replicated = TargetWrites.replicated_cells(request.fetch('replicated'))
      Java::TemporalhbaseProof::TargetWrites.new(@cluster.conf, uri, request.fetch('sinceMs'), replicated, request.fetch('ownId'))
    end

    # A closed WAL is read once, and an open one is read on from where the last look has ended.
    def count_cells(path, request)
      key = Json.dump([path.getName] + %w[sinceMs replicated ownId].map { |name| request[name] })
      known = @remembered.get(key) || { 'cells' => {}, 'position' => 0 }
      return known['cells'] if known['closed']
      closed = @wals.closed?(path)
      read = Json.parse(open(path.to_s, request).count(known['position']) { request.stop_if_cancelled })
      cells = known['cells'].merge(read['cells']) { |_table, before, more| before + more }
      @remembered.put(key, 'cells' => cells, 'position' => read['position'], 'closed' => closed)
      cells
    rescue Java::JavaIo::IOException, Java::JavaLang::RuntimeException => e
      raise Refusal.new('failed', "A WAL cannot be read, so the writes in it are not seen: #{path.toUri.getPath}: #{WalTrouble.describe(e)}")
    end
  end
end
