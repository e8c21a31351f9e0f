module TemporalHBase
  # Speaks to the coprocessors of a hold, whose sources are in hold/.
  class Holds
    TIMEOUT_MS = 3000

    def initialize(cluster, tables, files)
      @cluster = cluster
      @tables = tables
      @files = files
    end

    # A server must always find a whole jar, also while it replaces that of an earlier release.
    def place_hold_jar(request)
      name = "#{request.fetch('folder')}/hold.jar"
      path, files = @files.writable(name)
      bytes = HOLD_JAR.unpack('m')[0].to_java_bytes
      return nil if @files.digest(name) == Files.sha256(bytes)
      draft = path.suffix(".#{java.util.UUID.randomUUID}")
      request.change do
        write_draft(files, draft, bytes)
        @files.replace(files, draft, path)
      end
      nil
    end

    # How many regions give each answer. One batch asks them all, with one call for each server.
    def probe_hold(request)
      locations = @tables.locations(request.table).reject { |location| location.getRegion.isSplitParent }
      return { 'SILENT' => 1 } unless whole?(locations.map { |location| location.getRegion })
      answers = ask(request.table, locations.map { |location| location.getRegion.getStartKey }, request.fetch('folder'))
      states = locations.zip(answers).map { |location, answer| state_of(location, answer) }
      states.inject({}) { |counts, state| counts.update(state => counts.fetch(state, 0) + 1) }
    end

    def probe_redirect(request)
      probe = to_probe(Hex.decode('00'), request.fetch('folder'))
      text = text_of(impatiently(HB::TableName::META_TABLE_NAME) { |meta| meta.get(probe) })
      text.empty? ? nil : text
    end

    private

    # Servers run what is in this folder, so no umask of the site may open it to others.
    def write_draft(files, draft, bytes)
      Java::OrgApacheHadoopIo::IOUtils.copyBytes(java.io.ByteArrayInputStream.new(bytes), files.create(draft, false), @cluster.conf)
      { draft.getParent => '750', draft => '640' }.each do |one, mode|
        files.setPermission(one, Java::OrgApacheHadoopFsPermission::FsPermission.new(mode))
      end
    end

    # A listing beside a split or a merge can have a hole.
    def whole?(regions)
      starts = regions.map { |region| String.from_java_bytes(region.getStartKey) }
      !regions.empty? && starts + [''] == [''] + regions.map { |region| String.from_java_bytes(region.getEndKey) }
    end

    # A region that has failed to answer has its error in place of a result.
    def ask(table, keys, folder)
      probes = java.util.ArrayList.new(keys.map { |key| to_probe(key.length == 0 ? Hex.decode('00') : key, folder) })
      answers = Array.new(keys.size).to_java
      impatiently(table) { |open| open.batch(probes, answers) }
      answers.to_a
    rescue HBClient::RetriesExhaustedException, Java::JavaIo::InterruptedIOException
      answers.to_a
    end

    # Without the coprocessor it finds no cell.
    def to_probe(row, folder)
      HBClient::Get.new(row).setTimeRange(0, 0).setAttribute('temporal-hbase.probe', Descriptors.bytes(folder))
    end

    # An answer counts only from the region and the server that hbase:meta names.
    def state_of(location, answer)
      return 'SILENT' unless answer.is_a?(HBClient::Result)
      order, state, region, server = text_of(answer).split(' ')
      return 'ABSENT' if order.nil?
      region == location.getRegion.getEncodedName && server == location.getServerName.to_s ? "#{order} #{state}" : 'SILENT'
    end

    def text_of(result)
      result.isEmpty ? '' : HBUtil::Bytes.toString(result.value)
    end

    def impatiently(table)
      open = @cluster.connection.getTableBuilder(table, nil).setOperationTimeout(TIMEOUT_MS).setRpcTimeout(TIMEOUT_MS).build
      yield open
    ensure
      open.close if open
    end
  end
end
