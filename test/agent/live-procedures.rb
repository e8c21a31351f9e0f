# Prints as JSON what the reading of a peer's queues makes of a master that remembers many ended procedures.
load ARGV[0]

protocol = Java::OrgApacheHadoopHbaseShadedProtobufGenerated
answer = protocol::MasterProtos::GetProceduresResponse.newBuilder
[*Array.new(300, 'SUCCESS'), 'RUNNABLE'].each_with_index do |state, id|
  procedure = protocol::ProcedureProtos::Procedure.newBuilder.setClassName('ServerCrashProcedure').setProcId(id)
  procedure.setState(protocol::ProcedureProtos::ProcedureState.valueOf(state)).setSubmittedTime(1).setLastUpdate(1)
  answer.addProcedure(procedure.build)
end

Master = Struct.new(:answer, :close) do
  def getProcedures(_controller, _request)
    answer
  end
end
Admin = Struct.new(:calls) do
  def getProcedures
    calls << 'Admin.getProcedures'
    '[]'
  end
end
Cluster = Struct.new(:connection, :own_admin) do
  def admin
    yield own_admin
  end
end

admin = Admin.new([])
cluster = Cluster.new(Struct.new(:getMaster).new(Master.new(answer.build)), admin)
crashing = TemporalHBase::Queues.new(cluster, nil).send(:crash_procedures)
puts TemporalHBase::Json.dump('crashing' => crashing, 'calls' => admin.calls)
