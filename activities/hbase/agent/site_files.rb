module TemporalHBase
  # The configuration files of this host. Hadoop reads each of them once, so only a new JVM follows a change.
  class SiteFiles
    NAMES = %w[core-site.xml hdfs-site.xml hbase-site.xml mapred-site.xml yarn-site.xml]

    def initialize
      @loader = java.lang.Thread.currentThread.getContextClassLoader
      @first_stamps = stamps
    end

    def changed?
      stamps != @first_stamps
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
  end
end
