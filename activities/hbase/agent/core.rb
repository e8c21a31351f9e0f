require 'java'
require 'thread'

# Written for the JRuby that each HBase brings, 1.6.8 to 9.4 (HB70); test/agent runs it under both. So: the Ruby 1.8 subset (no
# `{a: 1}`, `->`, `&.`), no gems, Java classes named inside methods only (a name that a line lacks must not break loading), and
# `respond_to?` instead of version numbers.
module TemporalHBase
  HB = Java::OrgApacheHadoopHbase
  HBClient = Java::OrgApacheHadoopHbaseClient
  HBUtil = Java::OrgApacheHadoopHbaseUtil
  HadoopFs = Java::OrgApacheHadoopFs
  JavaSystem = java.lang.System

  # The agent itself says no; `kind` is turned into a failure code by `to-hbase-failure.ts`.
  class Refusal < StandardError
    attr_reader :kind

    def initialize(kind, message)
      super(message)
      @kind = kind
    end
  end

  # Milliseconds of a clock that no one can set.
  def self.monotonic_ms
    JavaSystem.nanoTime / 1_000_000
  end

  def self.java_class?(name)
    java.lang.Class.forName(name, false, java.lang.Thread.currentThread.getContextClassLoader)
    true
  rescue Java::JavaLang::ClassNotFoundException, Java::JavaLang::NoClassDefFoundError
    false
  end

  # Bytes travel as lower-case hex.
  module Hex
    def self.encode(bytes)
      String.from_java_bytes(bytes).unpack('H*')[0]
    end

    def self.decode(text)
      raise Refusal.new('bad-request', "not lower-case hex: #{text[0, 40]}") unless text =~ /\A([0-9a-f]{2})*\z/
      [text].pack('H*').to_java_bytes
    end
  end

  # What a Java or Ruby error was, without its stack.
  module ErrorReport
    def self.of(error)
      return { 'kind' => error.kind, 'class' => 'Refusal', 'message' => error.message, 'chain' => [] } if error.is_a?(Refusal)
      causes = chain(error)
      { 'kind' => 'failed', 'class' => name(error), 'message' => clip(error.message), 'chain' => causes.map { |c| name(c) },
        'causes' => causes.map { |c| clip(c.message) } }
    end

    def self.chain(error)
      found = []
      current = error
      while (current = cause(current)) && found.size < 10
        found << current
      end
      found
    end

    def self.cause(error)
      return error.getCause if error.respond_to?(:getCause)
      error.respond_to?(:cause) ? error.cause : nil
    end

    # A RemoteException names the class that was thrown on the server.
    def self.name(error)
      return error.class.name unless error.respond_to?(:getClass)
      error.respond_to?(:getClassName) ? error.getClassName : error.getClass.getName
    end

    # Servers put their stack into the message, and some of Azure's clients the signature by which they log in.
    def self.clip(text)
      text = text.to_s.split("\n\tat ")[0].to_s.gsub(/([?&]sig=)[^&\s"]+/, '\1...')
      text.length > 1500 ? text[0, 1500] + '...' : text
    end
  end

  # Runs blocks side by side on threads that never keep the JVM alive.
  class Pool
    class DaemonThreads
      include java.util.concurrent.ThreadFactory

      def newThread(runnable)
        thread = java.lang.Thread.new(runnable)
        thread.setDaemon(true)
        thread
      end
    end

    # Starts a thread for each task, so that no task waits for one that hangs. `threads` limits only the tasks of one
    # `map`.
    def self.growing(threads)
      new(threads, java.util.concurrent.Executors.newCachedThreadPool(DaemonThreads.new))
    end

    def initialize(threads, executor = java.util.concurrent.Executors.newFixedThreadPool(threads, DaemonThreads.new))
      @threads = threads
      @executor = executor
    end

    def submit(&block)
      @executor.java_send(:submit, [java.util.concurrent.Callable.java_class], Task.new(block))
    end

    # Answers in the order of `items`; the first error is raised after all have ended.
    def map(items, &block)
      places = java.util.concurrent.Semaphore.new(@threads)
      futures = items.map do |item|
        places.acquire
        submit { attempt(item, places, block) }
      end
      outcomes = futures.map { |future| future.get }
      failed = outcomes.find { |outcome| outcome[1] }
      raise failed[1] if failed
      outcomes.map { |outcome| outcome[0] }
    end

    # What has been submitted is still done.
    def close
      @executor.shutdown
    end

    private

    def attempt(item, places, block)
      [block.call(item), nil]
    rescue StandardError, Java::JavaLang::Throwable => e
      [nil, e]
    ensure
      places.release
    end

    class Task
      include java.util.concurrent.Callable

      def initialize(block)
        @block = block
      end

      def call
        @block.call
      end
    end
  end

  # One cluster as its own configuration on this host names it: connection, file systems and pools, nothing else.
  class Cluster
    # An object store that does not answer would be tried for minutes, and one that throttles for more than a day. A change could
    # then act long after its step has given up (H27).
    STORE_LIMITS = {
      'fs.s3a.attempts.maximum' => 4, 'fs.s3a.retry.limit' => 3, 'fs.s3a.retry.throttle.limit' => 3,
      'fs.s3a.connection.establish.timeout' => 5000, 'fs.azure.io.retry.max.retries' => 4,
      'fs.azure.io.retry.min.backoff.interval' => 500, 'fs.azure.io.retry.backoff.interval' => 500,
      'fs.oss.attempts.maximum' => 3
    }
    # Each open file holds a connection, and a region may have a hundred of them. Azure deletes one by one without threads.
    STORE_POOLS = { 'fs.s3a.connection.maximum' => 500, 'fs.azure.delete.threads' => 16 }

    BULK_FAN_OUT = 6
    KEY_FAN_OUT = 8

    # `fan_out` is for short calls; `bulk_fan_out` for long reads, which wait for each other; `key_fan_out` for the regions of
    # one batch of rows.
    attr_reader :conf, :fan_out, :bulk_fan_out, :key_fan_out, :nameservices

    # A job that must outlast an outage of the store passes no `store_limits`, and so keeps those of the site.
    def initialize(limits = {}, store_limits = STORE_LIMITS)
      @conf = bounded(HB::HBaseConfiguration.create)
      store_limits.merge(limits).each { |name, value| @conf.setInt(name, value) }
      # The facts report the codec that the site's other clients use.
      @conf.set('temporal-hbase.site.codec', @conf.get('hbase.client.rpc.codec')) if @conf.get('hbase.client.rpc.codec')
      # Without it a cell that is read or written loses its tags (HB153).
      @conf.set('hbase.client.rpc.codec', 'org.apache.hadoop.hbase.codec.KeyValueCodecWithTags')
      Login.start(@conf)
      @nameservices = Nameservices.new(@conf)
      @fan_out = Pool.growing(24)
      @bulk_fan_out = Pool.new(BULK_FAN_OUT)
      @urgent_fan_out = Pool.new(BULK_FAN_OUT)
      @key_fan_out = Pool.growing(KEY_FAN_OUT)
      @lock = Mutex.new
    end

    # Writers wait for an urgent request, so its long reads have threads that no backup can hold.
    def bulk_fan_out_for(request)
      request['urgent'] ? @urgent_fan_out : @bulk_fan_out
    end

    def connection
      @lock.synchronize do
        @connection = nil if @connection && closed?(@connection)
        @connection ||= HBClient::ConnectionFactory.createConnection(@conf)
      end
    end

    def admin
      admin = connection.getAdmin
      yield admin
    ensure
      admin.close if admin
    end

    def table(name)
      table = connection.getTable(name)
      yield table
    ensure
      table.close if table
    end

    # The default file system; where only HBase is configured on this host, the one of its root.
    def files
      HadoopFs::FileSystem.get(@conf)
    end

    def root_dir
      path = HadoopFs::Path.new(@conf.get('hbase.rootdir'))
      path.getFileSystem(@conf).makeQualified(path)
    end

    def wal_root
      dir = @conf.get('hbase.wal.dir')
      return root_dir if dir.nil? || dir.empty?
      path = HadoopFs::Path.new(dir)
      path.getFileSystem(@conf).makeQualified(path)
    end

    def close
      @lock.synchronize do
        @connection.close if @connection && !closed?(@connection)
        @connection = nil
      end
    end

    private

    def closed?(connection)
      connection.isClosed || (connection.respond_to?(:isAborted) && connection.isAborted)
    end

    # HBase's own limits (HB77) would hide an outage from the steps, which retry by themselves. Its pause
    # of 100 ms doubles to seconds between two looks at a procedure, and a fence is seen late (HB31).
    def bounded(conf)
      conf.setInt('hbase.client.pause', 20)
      conf.setInt('hbase.client.retries.number', 10)
      conf.setInt('hbase.ipc.client.connect.max.retries', 3)
      conf.setInt('hbase.client.operation.timeout', 120_000)
      # Five seconds, for many clients that log in again at once.
      conf.setInt('hbase.security.relogin.maxbackoff', 200)
      # A dead server's WAL whose lease is not recovered would be tried for five minutes.
      conf.setInt('hbase.hlog.open.timeout', 10_000)
      STORE_POOLS.each { |name, value| conf.setInt(name, value) }
      stop_reading_ahead(conf)
      default_fs = conf.get('fs.defaultFS')
      root = conf.get('hbase.rootdir')
      # Without a root in the configuration it is a path alone, below the folder for temporary files (HB88).
      conf.set('fs.defaultFS', root) if root.index('://') && (default_fs.nil? || default_fs.index('file:') == 0)
      conf
    end

    # The stream `analytics` fills the heap (HB161), also where the site has chosen it for one bucket. `job-command.ts` has the
    # same setting for HBase's tools.
    def stop_reading_ahead(conf)
      conf.set('fs.s3a.input.stream.type', 'classic')
      conf.getValByRegex('^fs\.s3a\.bucket\..+\.input\.stream\.type$').each do |name, type|
        conf.set(name, 'classic') if type.strip.downcase == 'analytics'
      end
    end
  end
end
