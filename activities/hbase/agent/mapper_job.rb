# Entry of a job that runs one of our own mappers: mapper_job.rb <settings file>. They are in `mappers/`, and run by the
# cluster's YARN, or by this JVM where MapReduce is local. Each task leaves a file in the folder of the job, and one that
# has left it is not repeated. Exit code 1: some have none.
module TemporalHBase
  class MapperJob
    PREFIX = 'temporalhbase.'
    # Where MapReduce is local it runs one after another if no one says more.
    LOCAL_MAPPERS = '4'
    SETTINGS = {
      'mapreduce.map.speculative' => 'false', 'mapreduce.task.timeout' => '3600000',
      # One task that fails does not keep the others from being done.
      'mapreduce.map.failures.maxpercent' => '100', 'mapreduce.local.map.tasks.maximum' => LOCAL_MAPPERS,
      # The agent's own limits are for one that looks again at once.
      'hbase.client.pause' => '100', 'hbase.client.retries.number' => '15'
    }
    # A job's only mapper then runs in the JVM of YARN's application master (HB256).
    IN_MASTER = { 'mapreduce.job.ubertask.enable' => 'true', 'mapreduce.job.ubertask.maxmaps' => '1' }
    # The small buffers let several local tasks share the heap of one JVM.
    REDUCING = {
      'mapreduce.map.output.key.class' => 'org.apache.hadoop.io.BytesWritable',
      'mapreduce.map.output.value.class' => 'org.apache.hadoop.io.BytesWritable',
      'mapreduce.map.failures.maxpercent' => '0', 'mapreduce.reduce.speculative' => 'false',
      'mapreduce.job.reduce.slowstart.completedmaps' => '1', 'mapreduce.task.io.sort.mb' => '32',
      'mapreduce.reduce.shuffle.input.buffer.percent' => '0.25'
    }
    NO_HOST = '-'

    def initialize(areas, settings, work_folder)
      @tables = areas[:tables]
      @conf = areas[:cluster].conf
      @settings = settings
      @work_folder = work_folder
      folder = HadoopFs::Path.new(settings['folder'])
      @files = folder.getFileSystem(@conf)
      @folder = @files.makeQualified(folder)
    end

    def run
      @files.mkdirs(@folder)
      # Reducers need the output of every task.
      return submit(@settings['tasks']) ? 0 : 1 if @settings['reducer']
      tasks = missing
      submit(tasks) unless tasks.empty?
      all = @settings['tasks'].size
      left = missing.size
      puts "tasks done: #{all - left} of #{all}"
      left == 0 ? 0 : 1
    end

    private

    def missing
      done = {}
      @files.listStatus(@folder).each { |status| done[status.getPath.getName] = true }
      @settings['tasks'].reject { |task| done[task['name']] }
    end

    def submit(tasks)
      lines = HadoopFs::Path.new(@folder, 'tasks')
      placed = in_order(hosts(tasks).zip(tasks.map { |task| line(task) }))
      write(lines, placed.map(&:last).join("\n") + "\n")
      configure(lines, placed.map(&:first))
      job = org.apache.hadoop.mapreduce.Job.getInstance(@conf)
      Java::OrgApacheHadoopHbaseMapreduce::TableMapReduceUtil.initCredentials(job)
      job.waitForCompletion(true)
    end

    # Neighbours in the file share a mapper, so those of a host are together. The mappers keep the order of their tasks, so
    # that two clusters read a range at about the same time.
    def in_order(placed)
      size = @settings['tasksPerMapper'] || 1
      mappers = placed.each_with_index.sort_by { |(host, _), at| [host, at] }.each_slice(size)
      mappers.sort_by { |own| [-own.size, own.first.last] }.flatten(1).map(&:first)
    end

    def line(task)
      [task['name'], *task['words']].map { |word| java.net.URLEncoder.encode(word, 'UTF-8') }.join(' ')
    end

    def hosts(tasks)
      tables = {}
      tasks.map do |task|
        near = task['near']
        near ? (tables[near['table']] ||= servers(near['table'])).floorEntry(near['row']).getValue : NO_HOST
      end
    end

    # Of each region, by its first row.
    def servers(table)
      found = java.util.TreeMap.new
      @tables.locations(HB::TableName.valueOf(table)).each do |location|
        found.put(Hex.encode(@tables.region_info(location).getStartKey), location.getHostname || NO_HOST)
      end
      found
    end

    def configure(lines, hosts)
      load_mappers
      mapper = 'temporalhbase.' + @settings['mapper']
      # Other mappers may need native codecs, which only the environment of a task has.
      defaults = @settings['mapper'] == 'RangeDigests' ? SETTINGS.merge(IN_MASTER) : SETTINGS
      defaults.merge(limits).merge(@settings['settings']).each { |name, value| @conf.set(name, value) }
      @settings['own'].merge('folder' => @folder.to_s, 'hosts' => hosts.join(',')).each do |name, value|
        @conf.set(PREFIX + name, value)
      end
      @conf.set('mapreduce.input.fileinputformat.inputdir', lines.to_s)
      @conf.set('mapreduce.job.map.class', mapper)
      @conf.set('mapreduce.job.inputformat.class', 'temporalhbase.TaskMapper$Lines')
      @conf.set('mapreduce.job.outputformat.class', 'org.apache.hadoop.mapreduce.lib.output.NullOutputFormat')
      reducing(@settings['reducer']).each { |name, value| @conf.set(name, value) }
      Java::OrgApacheHadoopHbaseMapreduce::TableMapReduceUtil.addHBaseDependencyJars(@conf)
      ShippedJars.add_wal_readers(@conf) if @settings['mapper'].include?('Wal')
    end

    def reducing(reducer)
      return { 'mapreduce.job.reduces' => '0' } unless reducer
      name = 'temporalhbase.' + reducer['className']
      REDUCING.merge('mapreduce.job.reduces' => reducer['count'].to_s, 'mapreduce.job.reduce.class' => name,
                     'mapreduce.job.partitioner.class' => name + '$Partition')
    end

    def limits
      most = @settings['mappers']
      shared = { 'mapreduce.input.lineinputformat.linespermap' => (@settings['tasksPerMapper'] || 1).to_s }
      most ? shared.merge('mapreduce.job.running.map.limit' => most.to_s) : shared
    end

    # Local mappers take the class loader of the thread that begins the job.
    def load_mappers
      jar = java.io.File.new(@work_folder, 'mappers.jar')
      File.open(jar.getPath, 'wb') { |file| file.write(MAPPERS_JAR.unpack('m')[0]) }
      thread = java.lang.Thread.currentThread
      loader = java.net.URLClassLoader.new([jar.toURI.toURL].to_java(java.net.URL), thread.getContextClassLoader)
      thread.setContextClassLoader(loader)
      @conf.setClassLoader(loader)
      @conf.set('mapreduce.job.jar', jar.toURI.toString)
    end

    def write(path, text)
      out = @files.create(path, true)
      out.write(text.to_java_bytes)
    ensure
      out.close if out
    end
  end
end

TemporalHBase.run_detached(TemporalHBase::MapperJob, {}, {})
