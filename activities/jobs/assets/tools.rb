# Runs one tool of HBase or Hadoop as the file `input` in a job's folder describes it. Kept to the Ruby of JRuby 1.6.8.
require 'java'

module JobRunner
  # Only a JobConf reads mapred-site.xml, and from then on every configuration of this JVM has it.
  def self.local?(conf)
    org.apache.hadoop.mapred.JobConf.new(conf).get('mapreduce.framework.name', 'local') == 'local'
  end

  class Tool
    PACKAGE = 'org.apache.hadoop.hbase.mapreduce.'.freeze
    # These tools are judged by their counters. They give out their job, so the counters need not come from a log (HB141).
    COUNTED = %w[CopyTable Export Import].map { |name| PACKAGE + name }.freeze

    attr_reader :limit_seconds

    def initialize(folder)
      @folder = folder
      @settings = []
      @args = []
      File.read(File.join(folder, 'input')).split("\n").each do |line|
        kind, *words = line.split(' ', -1).map { |word| java.net.URLDecoder.decode(word, 'UTF-8') }
        case kind
        when 'limit' then @limit_seconds = words[0].to_i
        when 'class' then @class_name = words[0]
        when 'setting' then @settings << words
        when 'arg' then @args << words[0]
        end
      end
    end

    # Returns the exit code that a process would end with.
    def run(log)
      conf = org.apache.hadoop.hbase.HBaseConfiguration.create
      @settings.each { |name, value| conf.set(name, value) }
      configure_local(conf) if JobRunner.local?(conf)
      type = conf.getClassByName(@class_name)
      (COUNTED.include?(@class_name) ? run_job(type, conf) : run_tool(type, conf)) & 255
    rescue java.lang.Throwable => e
      e.printStackTrace(java.io.PrintStream.new(log, true))
      1
    end

    private

    def configure_local(conf)
      # Local jobs of one JVM that begin in the same millisecond would share a folder of that name (MAPREDUCE-6441).
      conf.set('mapreduce.cluster.local.dir', File.join(@folder, 'local'))
      # A driver looks at its job once a second, and a small job has ended long before that. A local look asks no server.
      conf.set('mapreduce.client.progressmonitor.pollinterval', '100')
    end

    # As Hadoop does it: also a class whose constructor is not public, such as DistCp (HB75).
    def run_tool(type, conf)
      tool = org.apache.hadoop.util.ReflectionUtils.newInstance(type, conf)
      org.apache.hadoop.util.ToolRunner.run(conf, tool, @args.to_java(:string))
    end

    def run_job(type, conf)
      job = create_job(type, conf)
      # CopyTable has printed what is wrong with its arguments.
      return 1 if job.nil?
      return 1 unless job.waitForCompletion(true)
      write_counters(job.getCounters)
      0
    end

    def create_job(type, conf)
      args = @args.to_java(:string)
      name = @class_name.sub(PACKAGE, '')
      tool = Java::OrgApacheHadoopHbaseMapreduce.const_get(name)
      return tool.createSubmittableJob(conf, args) if %w[Export Import].include?(name)
      # On 1.x CopyTable has only a constructor with a configuration.
      is_classic = type.getDeclaredConstructors.all? { |constructor| constructor.getParameterTypes.length == 1 }
      (is_classic ? tool.new(conf) : org.apache.hadoop.util.ReflectionUtils.newInstance(type, conf)).createSubmittableJob(args)
    end

    # One line of words `NAME=value`, which launch.sh passes on.
    def write_counters(counters)
      words = counters.map { |group| group.map { |counter| "#{java.net.URLEncoder.encode(counter.getName, 'UTF-8')}=#{counter.getValue}" } }
      path = File.join(@folder, 'counters')
      File.open(path + '.tmp', 'w') { |file| file.puts(words.flatten.join(' ')) }
      File.rename(path + '.tmp', path)
    end
  end
end
