module TemporalHBase
  # What regions have in memory. A region that closes writes it to files first, and takes no request meanwhile (HB156).
  class Memstores
    # A server closes as many regions at once.
    AT_ONCE = 3

    def initialize(cluster)
      @cluster = cluster
    end

    # Each server flushes its fullest regions first, and begins none after the time limit.
    def flush_full_regions(request)
      until_ms = TemporalHBase.monotonic_ms + request.fetch('limitMs')
      prefixes = request.fetch('tables').map { |name| HB::TableName.valueOf(name).getNameAsString + ',' }
      queues = @cluster.fan_out.map(Status.read_servers(@cluster)) do |server|
        regions = @cluster.admin { |admin| read(admin, server) }
        full = regions.select { |region| region[:megabytes] > 1 && region[:name].start_with?(*prefixes) }
        java.util.concurrent.ConcurrentLinkedQueue.new(full.sort_by { |region| -region[:megabytes] })
      end
      @cluster.fan_out.map(queues * AT_ONCE) do |queue|
        while TemporalHBase.monotonic_ms < until_ms && (region = queue.poll)
          @cluster.admin { |admin| request.change { admin.flushRegion(region[:key]) } }
        end
      end
      nil
    end

    private

    # Servers count in whole megabytes, and report anything between nothing and two as one.
    def read(admin, server)
      unless admin.respond_to?(:getRegionMetrics)
        loads = admin.getClusterStatus.getLoad(server).getRegionsLoad.values
        return loads.map { |load| { :name => load.getNameAsString, :key => load.getName, :megabytes => load.getMemStoreSizeMB } }
      end
      admin.getRegionMetrics(server).map do |region|
        { :name => region.getNameAsString, :key => region.getRegionName,
          :megabytes => region.getMemStoreSize.get(HB::Size::Unit::MEGABYTE) }
      end
    end
  end
end
