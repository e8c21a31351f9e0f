import type { Copier } from './copier.ts';

const DEFAULT_JAR = 'jindo-distcp-tool.jar';

/** Alibaba's, for OSS. Its jar is the first option of the clusters file. */
export const JINDO_DISTCP: Copier = {
  program: 'hadoop',
  toArgs: ({ from, to, mappers, bandwidthMb, settings, options: given }) => {
    const [jar = DEFAULT_JAR, ...options] = given[0]?.startsWith('-') ? [DEFAULT_JAR, ...given] : given;
    return [
      'jar',
      jar,
      '--src',
      from,
      '--dest',
      to,
      '--update',
      '--parallelism',
      String(mappers),
      ...(bandwidthMb > 0 ? ['--bandWidth', String(bandwidthMb)] : []),
      ...settings.flatMap((setting) => ['--hadoopConf', setting]),
      ...options,
    ];
  },
  // A file that a compaction has removed would end the pass, and leave the rest to the downtime.
  tune: ({ isChanging, options }) => (isChanging && !options.includes('--ignore') ? ['--ignore'] : []),
};
