# The owner of the S3 server. `create BUCKET`: with Object Lock for a day. `destroy BUCKET` tries to delete every version, and prints how
# many are left. `undelete BUCKET` removes the delete markers, as docs/security.md says. `allow BUCKET ACTION PATH` makes that the
# whole policy, for everyone.
require 'java'

S3 = com.amazonaws.services.s3
conf = org.apache.hadoop.hbase.HBaseConfiguration.create
action, bucket = ARGV
keys = com.amazonaws.auth.BasicAWSCredentials.new(conf.get('fs.s3a.access.key'), conf.get('fs.s3a.secret.key'))
client = S3.AmazonS3Client.new(keys)
client.setEndpoint(conf.get('fs.s3a.endpoint'))
client.setS3ClientOptions(S3.S3ClientOptions.builder.setPathStyleAccess(true).build)

# This client is older than Object Lock, so the rule is sent by a signed URL.
def lock(client, bucket)
  rule = '<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode>' \
         '<Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>'
  request = S3.model.GeneratePresignedUrlRequest.new(bucket, nil, com.amazonaws.HttpMethod::PUT)
  request.addRequestParameter('object-lock', '')
  call = client.generatePresignedUrl(request).openConnection
  call.setRequestMethod('PUT')
  call.setDoOutput(true)
  call.getOutputStream.write(rule.to_java_bytes)
  raise "the lock was refused: #{call.getResponseCode}" unless call.getResponseCode == 200
end

def versions(client, bucket)
  S3.iterable.S3Versions.inBucket(client, bucket).to_a
end

case action
when 'create'
  request = S3.model.CreateBucketRequest.new(bucket)
  request.putCustomRequestHeader('x-amz-bucket-object-lock-enabled', 'true')
  client.createBucket(request)
  lock(client, bucket)
when 'allow'
  rule = %({"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:#{ARGV[2]}"],"Resource":["arn:aws:s3:::#{bucket}#{ARGV[3]}"]})
  client.setBucketPolicy(bucket, %({"Version":"2012-10-17","Statement":[#{rule}]}))
when 'destroy'
  refused = versions(client, bucket).select { |one| !one.isDeleteMarker && one.getSize > 0 }.count do |one|
    client.deleteObject(bucket, one.getKey)
    begin
      client.deleteVersion(bucket, one.getKey, one.getVersionId)
      false
    rescue S3.model.AmazonS3Exception
      true
    end
  end
  puts "refused: #{refused}"
when 'undelete'
  since = ARGV[2].to_i
  versions(client, bucket).select { |one| one.isDeleteMarker && one.getLastModified.getTime >= since }.each do |one|
    client.deleteVersion(bucket, one.getKey, one.getVersionId)
  end
end
java.lang.Runtime.getRuntime.halt(0) if $stdout.flush
