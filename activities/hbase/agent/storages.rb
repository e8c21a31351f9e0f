module TemporalHBase
  # File systems by their scheme: what each can do, and what brings Hadoop's client of it.
  class Storages
    # A rename copies and deletes there, and one request lists a thousand files. A data lake with a hierarchical namespace could
    # do better, and takes this as well.
    OBJECT_STORES = %w[s3 s3a s3n gs oss obs cosn swift wasb wasbs abfs abfss]
    # There a new file is seen empty before it is closed, as on any file system. On other object stores it appears when it is
    # closed, whole or not at all.
    SEEN_EMPTY = %w[wasb wasbs abfs abfss]
    CLIENTS = {
      's3a' => 'hadoop-aws', 'wasb' => 'hadoop-azure', 'wasbs' => 'hadoop-azure', 'abfs' => 'hadoop-azure',
      'abfss' => 'hadoop-azure', 'oss' => 'hadoop-aliyun'
    }
    ALIYUN = 'org.apache.hadoop.fs.aliyun.oss.AliyunOSSFileSystem'

    def self.object_store?(files)
      OBJECT_STORES.include?(files.getUri.getScheme)
    end

    # OSS-HDFS has the scheme of a bucket, but shows files before they are closed.
    def self.seen_empty?(files)
      SEEN_EMPTY.include?(files.getUri.getScheme) || oss_hdfs?(files)
    end

    def self.oss_hdfs?(files)
      return false unless files.getUri.getScheme == 'oss'
      host = files.getUri.getHost.to_s
      (host.include?('.') ? host : files.getConf.get('fs.oss.endpoint', '')).include?('.oss-dls.')
    end

    def self.appears_whole?(files)
      object_store?(files) && !seen_empty?(files)
    end

    # nil only if the store itself has said that there is no such file. `FileSystem.exists` believes every client.
    def self.status(files, path)
      files.getFileStatus(path)
    rescue Java::JavaIo::FileNotFoundException => e
      require_absent(files, path, e)
      nil
    end

    def self.exists?(files, path)
      !status(files, path).nil?
    end

    def self.children(files, path)
      files.listStatus(path).to_a
    rescue Java::JavaIo::FileNotFoundException => e
      require_absent(files, path, e)
      []
    end

    # Two clients report other errors as a file that is not found (HB163).
    def self.require_absent(files, path, error)
      if ([error] + ErrorReport.chain(error)).any? { |cause| cause.message.to_s.include?('AADToken') }
        raise Java::JavaIo::IOException.new("#{path}: the login to Azure has failed: #{ErrorReport.clip(error.message)}")
      end
      return unless files.getClass.getName == ALIYUN && oss_object?(files, path)
      raise Java::JavaIo::IOException.new("#{path} exists, but OSS has refused a request for it")
    end

    # `hadoop-aliyun` hides the errors of the client that it has inside, which raises them.
    def self.oss_object?(files, path)
      key = path.toUri.getPath[1..-1].to_s
      field = files.getStore.getClass.getDeclaredField('ossClient')
      field.setAccessible(true)
      !key.empty? && field.get(files.getStore).doesObjectExist(files.getUri.getHost, key, true)
    end

    def initialize(cluster)
      @cluster = cluster
      @seen = java.util.concurrent.ConcurrentHashMap.new
    end

    # A bucket that does not exist must not pass for a file that is absent.
    def open(path)
      files = path.getFileSystem(@cluster.conf)
      require_container(files) if Storages.seen_empty?(files)
      files
    rescue Java::JavaIo::FileNotFoundException => e
      raise Java::JavaIo::IOException.new(e.message)
    rescue Java::JavaIo::IOException, Java::JavaLang::RuntimeException => e
      client = CLIENTS[path.toUri.getScheme]
      raise if client.nil? || e.message !~ /No FileSystem for scheme|ClassNotFoundException/
      if client == 'hadoop-aliyun' && TemporalHBase.java_class?(ALIYUN)
        raise Java::JavaIo::IOException.new("#{path}: no client is set for oss://. Set fs.oss.impl to #{ALIYUN} in core-site.xml")
      end
      raise Java::JavaIo::IOException.new(
        "#{path}: the gateway has no #{client}. Add share/hadoop/tools/lib/* of its Hadoop to HBASE_CLASSPATH in hbase-env.sh"
      )
    end

    private

    # Azure's clients look for none by themselves.
    def require_container(files)
      uri = files.getUri
      return if @seen.containsKey(uri)
      raise Java::JavaIo::FileNotFoundException.new("#{uri} does not exist") unless Storages.exists?(files, HadoopFs::Path.new('/'))
      @seen.put(uri, true)
    end
  end
end
