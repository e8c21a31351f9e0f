# Sourced by the gateway commands beside it: what the real launchers do, reduced to what the sandbox needs.
# `gateway.env` (written when the cluster starts) says where Java, the jars and the class archives are.
home=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
. "$home/gateway.env"

if [ "${1:-}" = --config ]; then
  HBASE_CONF_DIR=$2 HADOOP_CONF_DIR=$2
  shift 2
fi
conf=${HBASE_CONF_DIR:-${HADOOP_CONF_DIR:-$home/conf}}

# On a real gateway it is the user of the shell.
export HADOOP_USER_NAME="${HADOOP_USER_NAME:-$SANDBOX_HDFS_USER}"

# The conf folder comes last: a class archive only serves a class path that starts as it did when it was recorded. Nothing
# follows it while one is recorded, since other clusters do not have the clients of this one.
class_path=$SANDBOX_JARS:$conf
[ -n "${SANDBOX_RECORDS:-}" ] || class_path=$class_path${SANDBOX_CLIENT_JARS:+:$SANDBOX_CLIENT_JARS}
archive=$SANDBOX_ARCHIVES/tool.jsa
java=$SANDBOX_TOOL_JAVA
opens=$SANDBOX_OPENS

# A session of sshd is on the gateway's host already.
[ -z "${TEMPORAL_HBASE_SANDBOX:-}" ] || SANDBOX_ENTER=

# run MAIN_CLASS ARGS…; the caller's own options come last and win. Two collectors on one command line are an error.
run() {
  use_archive=-XX:SharedArchiveFile=$archive
  flags="$SANDBOX_LOG_FLAGS $opens"
  # An old JDK has no archives, no modules and no log of its own.
  [ "$java" = "$SANDBOX_JAVA" ] || use_archive='' flags=''
  # No JVM can both use an archive and record another.
  case " ${options:-} " in *ArchiveClassesAtExit*) use_archive= ;; esac
  tuning=$SANDBOX_TUNING
  case " ${options:-} " in *UseG1GC* | *UseParallelGC* | *UseZGC* | *UseSerialGC*) tuning=${tuning%-XX:+UseSerialGC} ;; esac
  level=${HBASE_ROOT_LOGGER:-${HADOOP_ROOT_LOGGER:-INFO,console}}
  export CLASSPATH="$class_path${extra_class_path:+:$extra_class_path}"
  # shellcheck disable=SC2086
  exec ${SANDBOX_ENTER:+"$SANDBOX_ENTER"} "$java" -Xmx512m $tuning -Xshare:auto ${use_archive:+"$use_archive"} \
    -Djava.net.preferIPv4Stack=true $flags $SANDBOX_LOGIN_FLAGS ${on_out_of_memory:+"$on_out_of_memory"} \
    -Dhbase.log.dir="$home/logs" -Dsandbox.log.level="${level%%,*}" -Dhbase.root.logger="$level" \
    -Dlog4j2.configurationFile="$conf/log4j2-client.properties" \
    -Dlog4j.configuration="file:$conf/log4j-client.properties" ${options:-} "$@"
}
