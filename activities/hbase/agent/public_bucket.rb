module TemporalHBase
  # What the policy of an S3 bucket lets someone without a login do. It is tried, not read: the gateway's user may seldom read the
  # policy, and ACLs and settings of the account count too. By plain HTTP, since Hadoop's client finds credentials in many places.
  class PublicBucket
    TIMEOUT_MS = 3000
    REFUSED = [401, 403]

    # `files` has the settings of its own bucket in its configuration.
    def initialize(files)
      @files = files
      @conf = files.getConf
    end

    # Can anyone list the folder, or read a file of it? nil if the storage does not say.
    def open?(folder)
      return nil unless @files.getUri.getScheme == 's3a' && setting('proxy.host').empty?
      requests = [['/', "max-keys=1&prefix=#{folder.toUri.getPath[1..-1]}/"]] + first_file(folder)
      codes = requests.map { |path, query| ask(path, query) }
      return true if codes.include?(200)
      (codes - REFUSED).empty? ? false : nil
    rescue Java::JavaIo::IOException, Java::JavaNet::URISyntaxException, Java::JavaLang::RuntimeException
      nil
    end

    private

    def first_file(folder)
      found = @files.listFiles(folder, true)
      found.hasNext ? [[found.next.getPath.toUri.getPath, nil]] : []
    rescue Java::JavaIo::FileNotFoundException
      []
    end

    def ask(path, query)
      call = java.net.URL.new(address(path, query).toASCIIString).openConnection
      call.setRequestMethod(query ? 'GET' : 'HEAD')
      call.setConnectTimeout(TIMEOUT_MS)
      call.setReadTimeout(TIMEOUT_MS)
      call.getResponseCode
    ensure
      call.disconnect if call
    end

    def address(path, query)
      bucket = @files.getUri.getHost
      server = java.net.URI.new(endpoint)
      by_path = setting('path.style.access') == 'true'
      authority = by_path ? server.getAuthority : "#{bucket}.#{server.getAuthority}"
      java.net.URI.new(server.getScheme, authority, by_path ? "/#{bucket}#{path}" : path, query, nil)
    end

    def endpoint
      named = setting('endpoint')
      region = setting('endpoint.region')
      named = region.empty? ? 's3.amazonaws.com' : "s3.#{region}.amazonaws.com" if named.empty?
      return named if named.include?('://')
      "#{setting('connection.ssl.enabled') == 'false' ? 'http' : 'https'}://#{named}"
    end

    def setting(name)
      @conf.getTrimmed("fs.s3a.#{name}", '')
    end
  end
end
