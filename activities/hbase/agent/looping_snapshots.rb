module TemporalHBase
  # On HBase 2.6, a snapshot that begins while its table is being enabled or disabled repeats one step for ever. It holds the
  # table's lock meanwhile, so the table stays offline (HB133).
  class LoopingSnapshots
    LOOK_SECONDS = 2

    def initialize(cluster)
      @cluster = cluster
    end

    # The block takes the snapshot. HBase reports a bypassed snapshot as done, so the caller has to look whether it exists.
    def guard(name, table)
      if switching?(table)
        # An attempt whose agent was lost may have left a looping procedure.
        end_loop(name)
        raise Refusal.new('busy', "#{table} is being enabled or disabled")
      end
      done = java.util.concurrent.CountDownLatch.new(1)
      @cluster.fan_out.submit { look(name, table) until done.await(LOOK_SECONDS, java.util.concurrent.TimeUnit::SECONDS) }
      yield
    ensure
      done.countDown if done
    end

    private

    def switching?(table)
      @cluster.admin { |admin| !admin.isTableEnabled(table) && !admin.isTableDisabled(table) }
    end

    # The call that takes the snapshot reports a master that does not answer, or a table that has gone.
    def look(name, table)
      end_loop(name) if switching?(table)
    rescue Java::JavaIo::IOException => e
      $stderr.puts "looking after the snapshot #{name}: #{e.message}"
    end

    # The procedure never leaves its thread, so only a bypass that overrides its lock reaches it.
    def end_loop(name)
      work = TableWork::Work.read(@cluster)
      looping = work.nil? ? [] : work.looping_snapshots(name)
      @cluster.connection.getHbck.bypassProcedure(looping, 100, true, false) unless looping.empty?
    end
  end
end
