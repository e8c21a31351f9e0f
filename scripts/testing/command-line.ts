import { parseArgs, type ParseArgsConfig } from 'node:util';

/** Prints what is wrong and the usage, and exits before any test has started. */
export function refuse(usage: string, problems: readonly string[]): never {
  console.error([...problems, '', usage].join('\n'));
  process.exit(2);
}

/** Parses this process's arguments. `--help` prints the usage. */
export function parseCommandLine<const Config extends ParseArgsConfig>(
  usage: string,
  config: Config,
): ReturnType<typeof parseArgs<Config>> {
  if (process.argv.includes('--help')) {
    console.log(usage);
    process.exit(0);
  }
  try {
    return parseArgs(config);
  } catch (error) {
    return refuse(usage, [(error as Error).message]);
  }
}
