import { createHash } from 'node:crypto';
import type { JobKey } from './jobs.ts';

const TAGS = 'mapreduce.job.tags';

/** The tag of a job's application on YARN. YARN keeps 100 characters of a tag, in lower case. */
export function toJobTag(key: JobKey): string {
  return `temporal-hbase-${createHash('sha256').update(key).digest('hex').slice(0, 24)}`;
}

/** Adds the job's tag to options of the form `-Dname=value`. The tags that a site has set stay. */
export function addJobTag(options: readonly string[], key: JobKey): string[] {
  const isTags = (option: string): boolean => option.startsWith(`-D${TAGS}=`);
  const ofSite = options.findLast(isTags);
  const tags = ofSite === undefined ? `-D${TAGS}=${toJobTag(key)}` : `${ofSite},${toJobTag(key)}`;
  return [tags, ...options.filter((option) => !isTags(option))];
}
