module TemporalHBase
  # S3 lists each object with its storage class, which Hadoop drops. So the client inside of S3A is asked (HB164).
  class StorageClasses
    # Not INTELLIGENT_TIERING: a listing does not show whether such an object is in an archive tier.
    READABLE = %w[STANDARD STANDARD_IA ONEZONE_IA REDUCED_REDUNDANCY GLACIER_IR]
    DAY_MS = 86_400_000

    def initialize(root)
      @files = root.files
      @bucket = root.path.toUri.getHost
      @folder = "#{root.path.toUri.getPath.chomp('/')}/"[1..-1]
    end

    # The paths that only a read can judge. No listing shows that a KMS key is disabled, or that a policy denies an object. So the
    # first and the last file of each day are among them, and one by chance.
    def doubtful(paths, request)
      return paths if paths.empty? || @files.getUri.getScheme != 's3a'
      times = readable_times(paths.min, paths.max, request)
      readable, others = paths.partition { |path| times[@folder + path] }
      days = readable.sort_by { |path| times[@folder + path] }.group_by { |path| times[@folder + path] / DAY_MS }
      others + days.values.map { |day| [day.first, day.last, day[rand(day.size)]] }.flatten.uniq
    rescue Java::JavaLang::Exception, NameError => e
      warn "the storage classes of #{@bucket} cannot be listed, so each file is read: #{ErrorReport.clip(e.message)}"
      paths
    end

    private

    # The time at which each readable object between the two paths was written, by its key.
    def readable_times(first, last, request)
      times = {}
      after = @folder + first.chop
      while after < @folder + last
        request.stop_if_cancelled
        page = @files.respond_to?(:getS3AInternals) ? list_by_sdk2(after) : list_by_sdk1(after)
        break if page.empty? || page.last.first <= after
        page.each { |key, storage_class, written_ms| times[key] = written_ms if READABLE.include?(storage_class) }
        after = page.last.first
      end
      times
    end

    def list_by_sdk2(after)
      asked = Java::SoftwareAmazonAwssdkServicesS3Model::ListObjectsV2Request.builder.bucket(@bucket).prefix(@folder).startAfter(after)
      objects = @files.getS3AInternals.getAmazonS3Client('list storage classes').listObjectsV2(asked.build).contents
      objects.map { |object| [object.key, object.storageClassAsString, object.lastModified.toEpochMilli] }
    end

    def list_by_sdk1(after)
      client = @files.getClass.getDeclaredField('s3')
      client.setAccessible(true)
      asked = Java::ComAmazonawsServicesS3Model::ListObjectsRequest.new.withBucketName(@bucket).withPrefix(@folder).withMarker(after)
      objects = client.get(@files).listObjects(asked).getObjectSummaries
      objects.map { |object| [object.getKey, object.getStorageClass, object.getLastModified.getTime] }
    end
  end
end
