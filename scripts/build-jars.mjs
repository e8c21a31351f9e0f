// Compiles the Java of activities/hbase/agent into the jars beside it, or into the folder that is given. The jars are
// committed, so that only someone who changes the Java needs a JDK. test/agent/jars.test.ts checks that they match the
// sources.
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installHBase } from '../sandbox/hbase/install.ts';
import { getJavaTools } from '../sandbox/hbase/java.ts';
import { runProgramOrFail } from '../sandbox/host/run-program.ts';

// Another major version of javac produces different bytes from the same sources.
const JAVAC_VERSION = 25;

const agent = fileURLToPath(new URL('../activities/hbase/agent/', import.meta.url));

// Each jar is compiled against the oldest HBase release that it supports, so that it runs on all later ones too.
await build('mappers', '1.7.1');
await build('hold', '2.4.17');

async function build(jar, line) {
  const { folder } = await installHBase(line);
  const java = getJavaTools();
  const compiler = (await runProgramOrFail([java.javac, '-version'], { timeoutMs: 60_000 })).trim();
  if (!compiler.startsWith(`javac ${JAVAC_VERSION}`))
    throw new Error(
      `The jars are built with javac ${JAVAC_VERSION}, but ${java.javac} is ${compiler}. Set JAVA_HOME to a JDK ${JAVAC_VERSION}.`,
    );
  const names = (await readdir(join(agent, jar), { recursive: true })).filter((name) => name.endsWith('.java'));
  const sources = names.toSorted().map((name) => join(agent, jar, name));
  const classes = await mkdtemp(join(tmpdir(), `${jar}-`));
  // Gateways and region servers may have any Java from 8 on.
  const flags = ['-nowarn', '--release', '8', '-Xlint:-options', '-proc:none', '-cp', join(folder, 'lib', '*')];
  await runProgramOrFail([java.javac, ...flags, '-d', classes, ...sources], { timeoutMs: 120_000 });
  // Use a fixed date, so that the same source always produces the same jar.
  const file = join(process.argv[2] ?? agent, `${jar}.jar`);
  const head = ['--create', '--no-manifest', '--date=2020-01-01T00:00:00Z', '--file', file];
  await runProgramOrFail([java.jar, ...head, '-C', classes, 'temporalhbase'], { timeoutMs: 60_000 });
  await rm(classes, { recursive: true });
}
