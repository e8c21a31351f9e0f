module TemporalHBase
  # The applications of jobs on YARN. They are found by a tag, since a site may keep their IDs out of the logs (HB141).
  class Applications
    UNFINISHED = %w[NEW NEW_SAVING SUBMITTED ACCEPTED RUNNING].freeze
    CONNECT_MS = 20_000

    def initialize(cluster)
      @cluster = cluster
    end

    def list_applications(request)
      conf = Java::OrgApacheHadoopConf::Configuration.new(@cluster.conf)
      %w[mapred-site.xml yarn-site.xml].each { |name| conf.addResource(name) }
      return [] unless conf.get('mapreduce.framework.name') == 'yarn'
      tagged = list_unfinished(conf).select { |report| report.getApplicationTags.contains(request.fetch('tag')) }
      tagged.map { |report| report.getApplicationId.toString }
    end

    private

    # The call that filters by tags is missing before Hadoop 2.9.
    def list_unfinished(conf)
      # The client would ask a stopped ResourceManager for a quarter of an hour.
      conf.setLong('yarn.resourcemanager.connect.max-wait.ms', CONNECT_MS)
      conf.setLong('yarn.resourcemanager.connect.retry-interval.ms', 1000)
      conf.setBoolean('yarn.timeline-service.enabled', false)
      client = Java::OrgApacheHadoopYarnClientApi::YarnClient.createYarnClient
      client.init(Java::OrgApacheHadoopYarnConf::YarnConfiguration.new(conf))
      client.start
      states = UNFINISHED.map { |name| Java::OrgApacheHadoopYarnApiRecords::YarnApplicationState.valueOf(name) }
      client.java_send(:getApplications, [java.util.EnumSet], java.util.EnumSet.copyOf(java.util.ArrayList.new(states))).to_a
    ensure
      client.stop if client
    end
  end
end
