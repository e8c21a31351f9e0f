module TemporalHBase
  # A change of a descriptor that several processes ask for at the same time. The master would reopen all regions for each of
  # them, unless their requests have the same nonce (HB170). Admin takes no nonce, so the request is built here.
  class SharedAlter
    POLL_SECONDS = 0.1

    # Only the clients of 2.x hand out the master's service with these messages.
    def self.offered?(connection, admin)
      admin.respond_to?(:getDescriptor) && connection.respond_to?(:getMaster)
    end

    # All who name the same occasion share one change of each table.
    def initialize(connection, occasion)
      @connection = connection
      @occasion = occasion
    end

    # Returns when the change has ended or failed, or after `most_ms`. So the caller has to look at the table afterwards.
    def attempt(descriptor, most_ms)
      until_ms = TemporalHBase.monotonic_ms + most_ms
      master = @connection.getMaster
      id = master.modifyTable(nil, request_for(descriptor)).getProcId
      sleep POLL_SECONDS while TemporalHBase.monotonic_ms < until_ms && running?(master, id)
    # If the table still needs the change, the caller's next request goes through Admin, which tries again and says what is wrong.
    rescue Java::OrgApacheHbaseThirdpartyComGoogleProtobuf::ServiceException
      nil
    ensure
      master.close if master
    end

    private

    def request_for(descriptor)
      convert = Java::OrgApacheHadoopHbaseShadedProtobuf::ProtobufUtil
      table = descriptor.getTableName
      nonce = java.util.UUID.nameUUIDFromBytes(Descriptors.bytes("#{@occasion} #{table.getNameAsString}"))
      request = protocol::ModifyTableRequest.newBuilder
      request.setTableName(convert.toProtoTableName(table)).setTableSchema(convert.toTableSchema(descriptor))
      request.setNonceGroup(nonce.getMostSignificantBits).setNonce(nonce.getLeastSignificantBits).build
    end

    def running?(master, id)
      master.getProcedureResult(nil, protocol::GetProcedureResultRequest.newBuilder.setProcId(id).build).getState.to_s == 'RUNNING'
    end

    def protocol
      Java::OrgApacheHadoopHbaseShadedProtobufGenerated::MasterProtos
    end
  end
end
