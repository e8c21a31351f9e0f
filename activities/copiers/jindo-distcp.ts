import type { Copier } from './copier.ts';

/** Alibaba's, for OSS. Its jar is the first option of the clusters file, which is refused without it. */
export const JINDO_DISTCP: Copier = {
  program: 'hadoop',
  toArgs: ({ from, to, mappers, bandwidthMb, settings, options: [jar = '', ...options] }) => [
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
  ],
};
