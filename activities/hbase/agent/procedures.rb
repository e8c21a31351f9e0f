module TemporalHBase
  # HBase's client polls a procedure of the master at growing intervals, up to four seconds here, so a blocking call of Admin can
  # take twice as long as its procedure (HB31).
  module Procedures
    LIMIT_MS = 600_000
    LOOK_MS = 200

    # Does what the blocking method of that name does. On 1.x the asynchronous ones answer no future, or mean something else.
    def self.run(admin, name, *arguments)
      is_offered = admin.respond_to?(:getDescriptor) && admin.respond_to?("#{name}Async")
      is_offered ? wait(admin.send("#{name}Async", *arguments), name) : admin.send(name, *arguments)
    end

    # Each `get` begins with the shortest interval again. Its time limit grows slowly, since the last `get` needs time for two
    # calls to the master.
    def self.wait(future, name)
      started = TemporalHBase.monotonic_ms
      begin
        future.get([LOOK_MS, (TemporalHBase.monotonic_ms - started) / 20].max, java.util.concurrent.TimeUnit::MILLISECONDS)
      rescue Java::JavaUtilConcurrent::TimeoutException
        retry if TemporalHBase.monotonic_ms - started < LIMIT_MS
        raise Refusal.new('timeout', "the master has not finished #{name} after #{LIMIT_MS / 60_000} minutes")
      rescue Java::JavaUtilConcurrent::ExecutionException => e
        raise ErrorReport.cause(e)
      end
    end
  end
end
