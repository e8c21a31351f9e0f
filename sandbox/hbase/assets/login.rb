# Loaded before each script of ours: on a cluster that uses Kerberos it logs in as the user that its conf names for this.
require 'java'

conf = org.apache.hadoop.hbase.HBaseConfiguration.create
principal = conf.get('sandbox.writer.principal')
if principal
  user = org.apache.hadoop.security.UserGroupInformation
  user.setConfiguration(conf)
  user.loginUserFromKeytab(principal, conf.get('sandbox.writer.keytab'))
  # Tickets are for minutes here. Hadoop gets a new one when four fifths of that are over.
  Thread.new do
    loop do
      sleep 10
      user.getLoginUser.checkTGTAndReloginFromKeytab
    end
  end
end
