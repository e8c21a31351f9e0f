module TemporalHBase
  # What the master is doing, or will do, to a table. A change that waits for the table's lock is persisted there and is
  # carried out whenever the lock comes free, long after its caller has gone: a descriptor that still says "writable"
  # proves nothing while a fence is queued.
  class TableWork
    LIVE_STATES = %w[INITIALIZING RUNNABLE WAITING WAITING_TIMEOUT]
    POLL_SECONDS = 0.1
    FENCE_POLL_SECONDS = 0.5
    # The master answers when a change gets its turn, and a snapshot that never ends may have come before it.
    ANSWER_TIMEOUT_SECONDS = 5
    # Less than a request is valid for.
    OTHERS_MS = 20_000
    MAX_SNAPSHOT_STEPS = 30
    DENIED = 'org.apache.hadoop.hbase.security.AccessDeniedException'

    def initialize(cluster, tables)
      @cluster = cluster
      @tables = tables
    end

    def read_table_locks(request)
      names = request.fetch('tables')
      work = Work.read(@cluster)
      names.map { |name| { 'table' => name, 'waitsFor' => work.nil? ? [] : work.waits_for(name) } }
    end

    def give_back(request)
      restore(request.table, request['readOnly'], request['enable'], request['markPath']) { |apply| request.change { apply.call } }
      nil
    end

    # Is a change to READONLY queued for this table, so that another one would only stand behind it?
    def fence_queued?(table)
      work = Work.read(@cluster)
      !work.nil? && work.changes(table.getNameAsString).any? { |change| change['readOnly'] == true }
    end

    def wait_for_fence(request)
      while fence_queued?(request.table)
        request.stop_if_cancelled
        sleep FENCE_POLL_SECONDS
      end
    end

    # Until the table is as it was and nothing is queued that would change it. What is needed is submitted behind what is
    # queued: the master carries it out in this order, also when no one is left to wait for it. Yields each submission.
    #
    # The worker and the guards of an attempt all look before the first change is queued. Those that name the same mark share it.
    def restore(table, read_only, enable, mark_path)
      can_share = mark_path && @cluster.admin { |admin| SharedAlter.offered?(@cluster.connection, admin) }
      loop do
        # First the queue, then the descriptor: what has left the queue in between shows in the descriptor.
        work = Work.read(@cluster)
        end_snapshots(table, work) { |apply| yield apply }
        queued = work.nil? ? nil : work.changes(table.getNameAsString)
        wanted = wanted(table, queued, read_only, enable)
        return if wanted == :nothing || (wanted == :blind && blindly(table, read_only, enable) { |apply| yield apply })
        if wanted == :wait
          Work::READING.rest
        elsif wanted == :alter && can_share
          # A late fence may follow the shared change, and then needs one of its own.
          can_share = false
          patiently { submit_shared(table, read_only, mark_path) { |apply| yield apply } }
        else
          patiently { submit(table, wanted, read_only) { |apply| yield apply } }
        end
      end
    end

    # HBase changes no part of a descriptor. What others have queued is not in the one that we read, so ours would take it
    # back: a family that they add, with everything that is written to it meanwhile.
    def wait_for_others(request)
      from_ms = TemporalHBase.monotonic_ms
      until (work = free(request)).nil? || work.changes(name = request.table.getNameAsString).empty?
        request.stop_if_cancelled
        if TemporalHBase.monotonic_ms - from_ms > OTHERS_MS
          raise Refusal.new('busy', "someone else's change has to end first: #{work.waits_for(name).join('; ')}")
        end
        sleep POLL_SECONDS
      end
    end

    # Of snapshots that a change would wait for in vain. Answers what else it would wait for.
    def free(request)
      work = Work.read(@cluster)
      end_snapshots(request.table, work) { |apply| request.change { apply.call } }
      work
    end

    # A snapshot that flushes never ends on a READONLY table, and until it does, no change of the table begins (HB37).
    def end_snapshots(table, work)
      flushes = work.nil? ? [] : work.snapshot_flushes(table.getNameAsString)
      return if flushes.empty? || !@tables.read_only?(table)
      yield lambda { @cluster.connection.getHbck.bypassProcedure(flushes, 1000, false, false) }
    end

    private

    def wanted(table, queued, read_only, enable)
      return :blind if queued.nil?
      # A line that does not tell what is queued (1.x): wait until it is through, and look.
      return :wait if queued.any? { |change| change['kind'] == 'unknown' }
      # A change of families that someone else has queued is not in the descriptor yet, and ours would take it back.
      families = queued.map { |change| change['families'] }.compact.uniq
      return :wait if families.any? && families != [@tables.families(table)]
      said = last_of(queued, 'readOnly')
      return :alter if (said.nil? ? @tables.read_only?(table) : said) != read_only
      said = last_of(queued, 'enabled')
      return :enable if enable && !(said.nil? ? @tables.enabled?(table) : said)
      queued.empty? ? :nothing : :wait
    end

    # What the newest of the queued changes that says anything about it will leave; nil: none does.
    def last_of(queued, what)
      queued.map { |change| change[what] }.compact.last
    end

    # No one says what is queued: sent whatever the descriptor says, since a fence may be queued before it.
    def blindly(table, read_only, enable)
      submit(table, :alter, read_only) { |apply| yield apply }
      submit(table, :enable, read_only) { |apply| yield apply } if enable && !@tables.enabled?(table)
      true
    end

    def patiently(&work)
      @cluster.fan_out.submit(&work).get(ANSWER_TIMEOUT_SECONDS, java.util.concurrent.TimeUnit::SECONDS)
    rescue Java::JavaUtilConcurrent::TimeoutException
      nil
    end

    def submit(table, what, read_only)
      if what == :alter
        @tables.alter(table, 'readOnly' => read_only) { |apply| yield apply }
      else
        @cluster.admin { |admin| yield lambda { admin.enableTable(table) } }
      end
    end

    def submit_shared(table, read_only, mark_path)
      line = Descriptors::Modern
      descriptor = @cluster.admin { |admin| line.changed(line.read(admin, table), 'readOnly' => read_only) }
      yield lambda { SharedAlter.new(@cluster.connection, mark_path).attempt(descriptor, ANSWER_TIMEOUT_SECONDS * 1000) }
    end

    # A master remembers for a quarter of an hour what has ended (HB104), and the client makes JSON of all of it: seconds for
    # each change while it moves thousands of regions. So only what lives is made JSON of.
    module LiveProcedures
      def self.read(connection, admin)
        return admin.getProcedures.to_s unless connection.respond_to?(:getMaster)
        protocol = Java::OrgApacheHadoopHbaseShadedProtobufGenerated::MasterProtos
        master = connection.getMaster
        begin
          all = master.getProcedures(nil, protocol::GetProceduresRequest.getDefaultInstance).getProcedureList
          live = all.select { |procedure| LIVE_STATES.include?(procedure.getState.to_s) }
          Java::OrgApacheHadoopHbaseShadedProtobuf::ProtobufUtil.toProcedureJson(live)
        ensure
          master.close
        end
      # The admin tries again, and says what is wrong.
      rescue Java::OrgApacheHbaseThirdpartyComGoogleProtobuf::ServiceException
        admin.getProcedures.to_s
      end
    end

    # Each table of a fence polls the master, whose answer grows with every table (HB104). So the callers that wait at the same
    # time share one reading. That reading begins after they have asked, so it is as fresh as one of their own.
    class SharedReading
      REST_FACTOR = 4
      MAX_REST_MS = 2000

      def initialize
        @lock = Mutex.new
        @begun = java.util.concurrent.atomic.AtomicLong.new
        @number = 0
        @rested_ms = TemporalHBase.monotonic_ms
      end

      # While hundreds of regions reopen, a reading takes the master and the agent a good part of a second. Callers that only
      # wait for the end would keep both busy, and so delay it.
      def rest
        sleep [POLL_SECONDS, (@rested_ms - TemporalHBase.monotonic_ms) / 1000.0].max
      end

      def read
        asked = @begun.get
        shared = @lock.synchronize do
          if @number <= asked
            @number = @begun.incrementAndGet
            @answer = nil
            started_ms = TemporalHBase.monotonic_ms
            @answer = [yield]
            ended_ms = TemporalHBase.monotonic_ms
            @rested_ms = ended_ms + [REST_FACTOR * (ended_ms - started_ms), MAX_REST_MS].min
          end
          @answer
        end
        # After a failure each caller asks by itself, so that no caller waits for the timeouts of all others.
        shared ? shared[0] : yield
      end
    end

    # One reading of the master's procedures, locks and regions in transition; nil when we may not see them.
    class Work
      # A process has one cluster.
      READING = SharedReading.new

      def self.read(cluster)
        READING.read { ask(cluster) }
      end

      def self.ask(cluster)
        cluster.admin do |admin|
          if admin.respond_to?(:getLocks)
            new(Json.parse(LiveProcedures.read(cluster.connection, admin)), Json.parse(admin.getLocks.to_s),
                Status.read_transitions(admin))
          elsif admin.respond_to?(:listProcedures)
            ClassicWork.new(admin.listProcedures.to_a, Status.read_transitions(admin))
          end
        end
      rescue Java::JavaIo::IOException => e
        raise unless ([e] + ErrorReport.chain(e)).any? { |cause| ErrorReport.name(cause) == DENIED }
        nil
      end

      def initialize(procedures, locks, transitions)
        @procedures = procedures.select { |p| LIVE_STATES.include?(p['state']) }
        @locks = locks
        @transitions = transitions
      end

      # Oldest first: the order in which the master carries them out.
      def changes(table)
        own = @procedures.select { |p| p['parentId'].nil? && changes?(p, table) }
        own.sort_by { |p| p['procId'].to_i }.map { |p| change(p) }
      end

      def waits_for(table)
        holders(table) + queued(table) + transitions(table)
      end

      # One for each region that a snapshot still has to flush. Their snapshot ends with them.
      def snapshot_flushes(table)
        flushes = @procedures.select { |p| p['className'].to_s =~ /\.SnapshotRegionProcedure\z/ }
        ours = flushes.select do |p|
          messages(p).any? { |m| m['snapshot'] && m['snapshot']['table'] == table && m['snapshot']['type'] != 'SKIPFLUSH' }
        end
        ours.map { |p| p['procId'].to_i }
      end

      # The procedures of this snapshot that have taken more steps than a snapshot has.
      def looping_snapshots(name)
        own = @procedures.select { |p| p['className'].to_s =~ /\.SnapshotProcedure\z/ && (p['stackId'] || []).size > MAX_SNAPSHOT_STEPS }
        own.select { |p| messages(p).any? { |m| m['snapshot'] && m['snapshot']['name'] == name } }.map { |p| p['procId'].to_i }
      end

      private

      def changes?(procedure, table)
        procedure['className'].to_s =~ /(Modify|Enable|Disable|Delete|Truncate|Restore)\w*Procedure\z/ &&
          messages(procedure).any? { |message| named?(message, table) }
      end

      def change(procedure)
        case procedure['className'].to_s
        when /\.ModifyTableProcedure\z/
          { 'kind' => 'modify', 'readOnly' => read_only(procedure), 'families' => families(procedure) }
        when /\.DisableTableProcedure\z/ then { 'kind' => 'disable', 'enabled' => false }
        when /\.EnableTableProcedure\z/ then { 'kind' => 'enable', 'enabled' => true }
        else { 'kind' => 'other' }
        end
      end

      def messages(procedure)
        [procedure['stateMessage']].flatten.compact.select { |m| m.is_a?(Hash) }
      end

      def named?(message, table)
        %w[modifiedTableSchema tableSchema].any? { |key| message[key] && name_of(message[key]['tableName']) == table } ||
          name_of(message['tableName']) == table
      end

      def name_of(name)
        return nil unless name.is_a?(Hash) && name['qualifier']
        space = text(name['namespace'])
        space == 'default' ? text(name['qualifier']) : "#{space}:#{text(name['qualifier'])}"
      end

      # Stored bytes are printed in base64.
      def text(base64)
        base64.to_s.unpack('m')[0].force_encoding('UTF-8')
      end

      def schema(procedure)
        messages(procedure).map { |m| m['modifiedTableSchema'] }.compact[0] || {}
      end

      def families(procedure)
        found = schema(procedure)['columnFamilies']
        found && found.map { |family| text(family['name']) }.sort
      end

      def read_only(procedure)
        schema = schema(procedure)
        values = (schema['attributes'] || []).select { |a| text(a['first']) == 'READONLY' }.map { |a| text(a['second']) }
        values.any? { |value| value.casecmp('true') == 0 }
      end

      def holders(table)
        lock = @locks.find { |l| l['resourceType'] == 'TABLE' && l['resourceName'] == table }
        return [] if lock.nil?
        owner = lock['exclusiveLockOwnerProcedure']
        return ["#{describe(owner)} holds its lock"] if owner && read_only(owner) != true
        owner.nil? && lock['sharedLockCount'].to_i > 0 ? ['a change of its regions is under way'] : []
      end

      # A queued fence is ours, or does what ours would do.
      def queued(table)
        waiting = @procedures.select { |p| p['parentId'].nil? && !p['locked'] && changes?(p, table) && !read_only(p) }
        waiting.map { |p| "#{describe(p)} waits for its lock" }
      end

      def describe(procedure)
        kind = procedure['className'].to_s.split('.').last
        note = messages(procedure).map { |m| m['description'] }.compact[0]
        "#{kind} #{procedure['procId']} of #{procedure['owner'] || 'the master'}#{note ? " (#{note})" : ''}"
      end

      def transitions(table)
        own = @transitions.select { |t| t['table'] == table }
        own.map { |t| "region #{t['region']} is #{t['state']}" }
      end
    end

    # 1.x lists names and states only, and carries out what waits in any order (HB29).
    class ClassicWork < Work
      def initialize(procedures, transitions)
        super([], [], transitions)
        @infos = procedures.select { |p| LIVE_STATES.include?(p.getProcState.to_s) }
      end

      def changes(table)
        infos(table).map { { 'kind' => 'unknown' } }
      end

      private

      def infos(table)
        @infos.select { |p| !p.hasParentId && p.getProcName.to_s =~ /Table/ && p.getProcName.to_s =~ /table=#{Regexp.escape(table)}\W/ }
      end

      def holders(_table)
        []
      end

      def queued(table)
        infos(table).map { |p| "#{p.getProcName} #{p.getProcId} is under way" }
      end
    end
  end
end
