import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { runProgramOrFail } from '../host/run-program.ts';
import { getJavaTools, getMaven } from './java.ts';

export interface JarsToCopy {
  pom: string;
  /** The folder that receives the POM, and the jars in `lib`. */
  folder: string;
  /** Each line that Maven prints. */
  onLine?: (line: string) => void;
}

/** Lets Maven fetch the runtime class path of a project. */
export async function copyJars({ pom, folder, onLine }: JarsToCopy): Promise<void> {
  await writeFile(join(folder, 'pom.xml'), pom);
  const goal = ['dependency:copy-dependencies', '-DincludeScope=runtime', `-DoutputDirectory=${join(folder, 'lib')}`];
  await runProgramOrFail([getMaven(), '-B', ...goal], {
    cwd: folder,
    env: { ...process.env, JAVA_HOME: getJavaTools().javaHome },
    timeoutMs: 15 * 60_000,
    ...(onLine === undefined ? {} : { onLine }),
  });
}
