/** At INFO the NameNode writes a line for each request. That is nine tenths of a cluster's log, and costs processor time. */
const AUDIT_LOG = 'org.apache.hadoop.hdfs.server.namenode.FSNamesystem.audit';

/** Daemons log to stdout, which goes to a file; commands to stderr, as a real gateway's do. */
export function getLogging(): Record<string, string> {
  return {
    'log4j2-daemon.properties': formatLog4j2('SYSTEM_OUT'),
    'log4j2-client.properties': formatLog4j2('SYSTEM_ERR'),
    'log4j-daemon.properties': formatLog4j1('System.out'),
    'log4j-client.properties': formatLog4j1('System.err'),
  };
}

function formatLog4j2(target: string): string {
  return `rootLogger.level = \${sys:sandbox.log.level:-INFO}
rootLogger.appenderRef.console.ref = console
appender.console.type = Console
appender.console.name = console
appender.console.target = ${target}
appender.console.layout.type = PatternLayout
appender.console.layout.pattern = %d{ISO8601} %-5p [%t] %c{2}: %m%n
logger.block.name = BlockStateChange
logger.block.level = WARN
logger.audit.name = ${AUDIT_LOG}
logger.audit.level = WARN
logger.zookeeper.name = org.apache.zookeeper
logger.zookeeper.level = ERROR
`;
}

function formatLog4j1(target: string): string {
  return `sandbox.log.level=INFO
log4j.rootLogger=\${sandbox.log.level},console
log4j.appender.console=org.apache.log4j.ConsoleAppender
log4j.appender.console.target=${target}
log4j.appender.console.layout=org.apache.log4j.PatternLayout
log4j.appender.console.layout.ConversionPattern=%d{ISO8601} %-5p [%t] %c{2}: %m%n
log4j.logger.BlockStateChange=WARN
log4j.logger.${AUDIT_LOG}=WARN
log4j.logger.org.apache.zookeeper=ERROR
`;
}
