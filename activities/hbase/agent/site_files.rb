module TemporalHBase
  # The configuration files of this host, and the keystores that they name. Hadoop reads each of them once, so only a new JVM
  # follows a change.
  class SiteFiles
    NAMES = %w[core-site.xml hdfs-site.xml hbase-site.xml mapred-site.xml yarn-site.xml]
    # `jceks://hdfs@namenode/keys.jceks` is the file `hdfs://namenode/keys.jceks`.
    KEYSTORE = %r{\A(?:local)?jceks://([a-z0-9]+)(?:@([^/]*))?(/.*)\z}

    def initialize
      @loader = java.lang.Thread.currentThread.getContextClassLoader
      @first_stamps = stamps
      @first_keystores = {}
    end

    def changed?(conf)
      stamps != @first_stamps || keystore_changed?(conf)
    end

    # The first look at a keystore notes it. It may be on an HDFS, so it is not a part of the agent's start.
    def keystore_changed?(conf)
      keystores(conf).any? do |path|
        now = stamp_keystore(conf, path)
        !now.nil? && now != (@first_keystores[path] ||= now)
      end
    end

    private

    def stamps
      NAMES.map do |name|
        url = @loader.getResource(name)
        next if url.nil? || url.getProtocol != 'file'
        file = java.io.File.new(url.toURI)
        [file.getPath, file.lastModified, file.length]
      end
    end

    def keystores(conf)
      @keystores ||= conf.getValByRegex('credential[.]provider[.]path$').values.to_a.join(',').split(',').map do |uri|
        scheme, host, path = uri.strip.match(KEYSTORE).to_a.drop(1)
        scheme && "#{scheme}://#{host}#{path}"
      end.compact.uniq
    end

    # nil while it cannot be seen: a new agent could not read it either.
    def stamp_keystore(conf, name)
      path = HadoopFs::Path.new(name)
      status = path.getFileSystem(conf).getFileStatus(path)
      [status.getModificationTime, status.getLen]
    rescue Java::JavaIo::IOException, Java::JavaLang::IllegalArgumentException
      nil
    end
  end
end
