import { existsSync, readFileSync } from 'node:fs';
import type { ClusterTraits } from './traits.ts';

/** Hadoop and HBase reflect into the JDK; this list serves HBase 1.7 to 2.6 on JDK 17 to 22. */
const OPENED_PACKAGES = [
  'java.io java.nio java.net java.lang java.lang.reflect java.security java.util java.util.concurrent java.util.regex',
  'sun.nio.ch sun.security.x509 sun.security.util jdk.internal.ref jdk.internal.util.random',
].flatMap((line) => line.split(' '));

const EXPORTED_PACKAGES = ['jdk.internal.misc', 'sun.net.dns', 'sun.net.util'];

/** JVM flags of daemons, Hadoop's commands and MapReduce tasks. */
export const JVM_OPENS: readonly string[] = [
  '-XX:+IgnoreUnrecognizedVMOptions',
  ...OPENED_PACKAGES.flatMap((name) => ['--add-opens', `java.base/${name}=ALL-UNNAMED`]),
  ...EXPORTED_PACKAGES.flatMap((name) => ['--add-exports', `java.base/${name}=ALL-UNNAMED`]),
  '--add-modules',
  'jdk.unsupported',
  '--add-exports',
  'java.security.jgss/sun.security.krb5=ALL-UNNAMED',
  '--add-opens',
  'java.security.jgss/sun.security.krb5=ALL-UNNAMED',
  '-Dorg.apache.hbase.thirdparty.io.netty.tryReflectionSetAccessible=true',
];

/**
 * The flags that `bin/hbase` of 2.6 passes on JDK 11 and later. On a real gateway, our JRuby agent and its jobs get
 * only these flags.
 */
export const HBASE_OPENS: readonly string[] = [
  '-Dorg.apache.hbase.thirdparty.io.netty.tryReflectionSetAccessible=true',
  '--add-modules',
  'jdk.unsupported',
  ...'java.io java.nio sun.nio.ch java.lang jdk.internal.ref java.lang.reflect java.util java.util.concurrent'
    .split(' ')
    .flatMap((name) => ['--add-opens', `java.base/${name}=ALL-UNNAMED`]),
  ...EXPORTED_PACKAGES.flatMap((name) => ['--add-exports', `java.base/${name}=ALL-UNNAMED`]),
  '--add-exports',
  'java.security.jgss/sun.security.krb5=ALL-UNNAMED',
];

const HUGE_PAGES = '/sys/kernel/mm/transparent_hugepage/enabled';

/** They save a tenth of the time in a virtual machine. The JVM warns or fails where the kernel does not offer them. */
const ASKS_FOR_HUGE_PAGES = existsSync(HUGE_PAGES) && readFileSync(HUGE_PAGES, 'utf8').includes('[madvise]');

/**
 * Flags for short-lived JVMs on few cores, where the optimising compiler and G1 cost more start-up time and memory than
 * they save.
 */
export const JVM_LIGHT: readonly string[] = [
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  ...(ASKS_FOR_HUGE_PAGES ? ['-XX:+UseTransparentHugePages'] : []),
];

/**
 * Clusters with HBase's default timings are used for measurements, so they keep the JVM's default compiler and garbage
 * collector.
 */
export function getJvmTuning(traits: ClusterTraits | undefined): readonly string[] {
  return traits?.hasDefaultTimings ? [] : JVM_LIGHT;
}
