module TemporalHBase
  # Before 2.6, HBase's client gives up on a snapshot after five minutes, but the master may work on it for ten (HB261). If the
  # call ended then, the worker would send its next snapshot, which would lock its table while it waits in the master (HB237).
  # And an undo could run before the late snapshot appears.
  module LateSnapshots
    # Longer than the master's ten minutes, and shorter than the worker waits for the call.
    TIMEOUT_MS = 630_000
    POLL_SECONDS = 1
    CLIENT_GAVE_UP = "wasn't completed in expectedTime".freeze

    # The block takes the snapshot. This returns when the master has finished it, and raises the master's error if it has failed.
    def self.await(admin)
      deadline_ms = TemporalHBase.monotonic_ms + TIMEOUT_MS
      yield
    rescue Java::OrgApacheHadoopHbaseSnapshot::SnapshotCreationException => e
      raise unless e.message.to_s.include?(CLIENT_GAVE_UP)
      # JRuby 1.6 wraps the exceptions of Java.
      snapshot = (e.respond_to?(:getSnapshotDescription) ? e : e.cause).getSnapshotDescription
      until admin.isSnapshotFinished(snapshot)
        raise e if TemporalHBase.monotonic_ms >= deadline_ms
        sleep POLL_SECONDS
      end
    end
  end
end
