require 'java'

# For the agent, and for `runner.rb`, which has nothing else of it.
module TemporalHBase
  # Kerberos by Hadoop's own login. Keytab and principal are in the environment (`kerberos-login.ts`). Tickets that the gateway's
  # user has are never used: they end, and are someone else's.
  class Login
    EXIT_FAILED = 97
    LOOK_SECONDS = 10
    # Hadoop does it at 0.8, and by then at any refused connection: it drops the old tickets first, asks then, and lets everyone
    # wait meanwhile (HB116). Until then a KDC may be away, and no one notices.
    RENEWED_AT = 0.5
    # What Kerberos allows if `krb5.conf` names nothing else. Beyond it a server refuses each ticket, and HBase's client tries
    # again for long.
    MAX_SKEW_SECONDS = 300
    # Where HBase looks for the login to ZooKeeper.
    ZOOKEEPER = %w[hbase.zookeeper.client.keytab.file hbase.zookeeper.client.kerberos.principal]

    class << self
      # nil without Kerberos.
      attr_reader :current
    end

    # Ends the program when there is no way in: HBase's client would try for minutes (HB112).
    def self.start(conf)
      @current = new(conf).start
    rescue StandardError, java.lang.Throwable => e
      # A missing jar is not a failed login. Its stack ends the program and names the class.
      raise if first_cause(e).is_a?(java.lang.ClassNotFoundException)
      give_up(reason(e))
    end

    # ZooKeeper shows queues, and on 1.x the peers (HB2), to HBase's users only, and HBase's client does not log in there by
    # itself. A JAAS file of the site may name tickets that no one renews, so a keytab of ours comes first.
    def self.open_zookeeper(conf)
      java.lang.System.clearProperty('java.security.auth.login.config') if ENV['KRB5KEYTAB']
      zookeeper = Java::OrgApacheHadoopHbaseZookeeper
      # `ZKUtil` had it, until it moved.
      helper = zookeeper::ZKUtil.respond_to?(:loginClient) ? zookeeper::ZKUtil : zookeeper::ZKAuthentication
      helper.loginClient(conf, ZOOKEEPER[0], ZOOKEEPER[1], java.net.InetAddress.getLocalHost.getCanonicalHostName)
    end

    def self.give_up(reason)
      $stderr.puts "kerberos: #{reason.to_s.split("\n")[0]}"
      $stderr.puts "kerberos: principal #{ENV['KRB5PRINCIPAL']}, keytab #{ENV['KRB5KEYTAB']}" if ENV['KRB5KEYTAB']
      $stderr.flush
      java.lang.Runtime.getRuntime.halt(EXIT_FAILED)
    end

    def self.reason(error)
      cause = first_cause(error)
      cause.message.to_s.empty? ? cause.class.name : cause.message
    end

    # JRuby 1.6 wraps what Java throws.
    def self.first_cause(error)
      while (cause = error.respond_to?(:getCause) ? error.getCause : error.respond_to?(:cause) && error.cause)
        error = cause
      end
      error
    end

    def initialize(conf)
      @conf = conf
      @users = org.apache.hadoop.security.UserGroupInformation
    end

    # nil without Kerberos.
    def start
      @users.setConfiguration(@conf)
      return unless @users.isSecurityEnabled
      return Login.give_up('the cluster wants a login, and the clusters file names no keytab') unless ENV['KRB5KEYTAB']
      @conf.set(ZOOKEEPER[0], ENV['KRB5KEYTAB'])
      @conf.set(ZOOKEEPER[1], ENV['KRB5PRINCIPAL'])
      @users.loginUserFromKeytab(ENV['KRB5PRINCIPAL'], ENV['KRB5KEYTAB'])
      check_clock
      Thread.new { keep }
      self
    end

    # The old tickets stay until there are new ones; raises while no KDC answers. The ticket for tickets has to be the first of
    # all: Java takes the first one for it (HADOOP-13433).
    def renew
      fresh = javax.security.auth.Subject.new
      javax.security.auth.login.LoginContext.new('temporal-hbase', fresh, nil, KeytabOnly.new).login
      old = tickets
      subject.getPrincipals.addAll(fresh.getPrincipals)
      held = subject.getPrivateCredentials
      held.addAll(fresh.getPrivateCredentials)
      for_servers = java.util.ArrayList.new(tickets.reject { |ticket| for_tickets?(ticket) })
      held.removeAll(for_servers)
      held.removeAll(java.util.ArrayList.new(old.select { |ticket| for_tickets?(ticket) }))
      held.addAll(for_servers)
    end

    private

    def keep
      loop do
        sleep LOOK_SECONDS
        begin
          renew if due?
        rescue StandardError, java.lang.Throwable => e
          complain(e)
        end
      end
    end

    # On a full disk even this fails, and must not end the thread.
    def complain(error)
      $stderr.puts "kerberos: #{Login.reason(error)}"
    rescue StandardError, java.lang.Throwable
      nil
    end

    # Also when Hadoop has dropped them all.
    def due?
      now_ms = java.lang.System.currentTimeMillis
      tickets.select { |ticket| for_tickets?(ticket) }.all? do |ticket|
        from_ms, to_ms = ticket.getAuthTime.getTime, ticket.getEndTime.getTime
        now_ms > from_ms + (to_ms - from_ms) * RENEWED_AT
      end
    end

    # By the clock of the KDC, just now.
    def check_clock
      skew = (java.lang.System.currentTimeMillis - tickets.map { |ticket| ticket.getAuthTime.getTime }.max) / 1000
      return if skew.abs <= most_skew_seconds
      Login.give_up("the clock of this host is #{skew.abs} s #{skew > 0 ? 'ahead of' : 'behind'} that of the KDC")
    end

    def most_skew_seconds
      file = java.lang.System.getProperty('java.security.krb5.conf') || '/etc/krb5.conf'
      named = File.readable?(file) && File.read(file)[/^\s*clockskew\s*=\s*(\d+)\s*$/, 1]
      named ? named.to_i : MAX_SKEW_SECONDS
    end

    # Hadoop shows its tickets to no one.
    def subject
      @subject ||= begin
        field = java.lang.Class.forName('org.apache.hadoop.security.UserGroupInformation').getDeclaredField('subject')
        field.setAccessible(true)
        field.get(@users.getLoginUser)
      end
    end

    def tickets
      found = subject.getPrivateCredentials.toArray.to_a.select { |one| one.respond_to?(:getAuthTime) }
      found.reject { |ticket| ticket.isDestroyed }
    end

    def for_tickets?(ticket)
      ticket.getServer.getName.index('krbtgt/') == 0
    end

    class KeytabOnly < javax.security.auth.login.Configuration
      MODULE = 'com.sun.security.auth.module.Krb5LoginModule'

      def getAppConfigurationEntry(_name)
        options = java.util.HashMap.new
        %w[useKeyTab storeKey doNotPrompt refreshKrb5Config].each { |name| options.put(name, 'true') }
        options.put('keyTab', ENV['KRB5KEYTAB'])
        options.put('principal', ENV['KRB5PRINCIPAL'])
        entry = javax.security.auth.login.AppConfigurationEntry
        [entry.new(MODULE, entry::LoginModuleControlFlag::REQUIRED, options)].to_java(entry)
      end
    end
  end
end
