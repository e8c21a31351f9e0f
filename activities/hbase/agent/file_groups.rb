module TemporalHBase
  # Lists a folder of very many files in groups, by the beginning of their names. A group that the caller knows already is
  # answered by its digest alone, so the reply stays small however large the folder is.
  class FileGroups
    # Their clients list page by page, and mostly in the order of the names: a directory bucket of S3 has no order. Any other folder
    # is listed whole, and sorted here.
    LISTED_IN_PAGES = %w[hdfs s3a]

    def initialize(files)
      @files = files
    end

    def list_file_groups(request)
      path = request.fetch('path')
      catch(:unsorted) { return describe(request, list(path, true)) }
      describe(request, list(path, false))
    end

    private

    def describe(request, listed)
      known = request.fetch('known')
      groups = []
      room = request.fetch('limit')
      each_group(request, listed) do |prefix, statuses|
        return { 'groups' => groups, 'last' => groups.last['prefix'] } if room <= 0
        group = { 'prefix' => prefix, 'digest' => digest(statuses) }
        unless known[prefix] == group['digest']
          group['files'] = statuses.map { |status| Files.entry(status) }
          room -= statuses.size
        end
        groups << group
      end
      { 'groups' => groups }
    end

    def each_group(request, listed)
      length = request.fetch('prefixLength')
      after = request['after'] || ''
      prefix = nil
      statuses = []
      name = ''
      while listed.hasNext
        status = listed.next
        throw :unsorted if status.getPath.getName < name
        name = status.getPath.getName
        own = name[0, length]
        next if own <= after || own[0, 1] == '.'
        unless own == prefix
          request.stop_if_cancelled
          yield prefix, statuses if prefix
          prefix = own
          statuses = []
        end
        statuses << status
      end
      yield prefix, statuses if prefix
    end

    def list(name, may_page)
      path, files = @files.resolve(name)
      has_pages = LISTED_IN_PAGES.include?(files.getUri.getScheme) && files.respond_to?(:listStatusIterator)
      return in_pages(files, path) if may_page && has_pages
      java.util.ArrayList.new(files.listStatus(path).to_a.sort_by { |status| status.getPath.getName }).iterator
    rescue Java::JavaIo::FileNotFoundException => e
      Storages.require_absent(files, path, e)
      java.util.ArrayList.new.iterator
    end

    # Some clients notice only at the first page that the folder does not exist.
    def in_pages(files, path)
      listed = files.listStatusIterator(path)
      listed.hasNext
      listed
    end

    def digest(statuses)
      lines = statuses.map { |status| "#{status.getPath.getName} #{status.getLen} #{status.getModificationTime}" }
      Hex.encode(java.security.MessageDigest.getInstance('SHA-256').digest(lines.join("\n").to_java_bytes))[0, 16]
    end
  end
end
