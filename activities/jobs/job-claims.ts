import { z } from 'zod';
import { digestOf } from '../digest.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { FileStore } from '../hbase/cluster.ts';
import { parseFile } from '../parse-file.ts';
import { fromClaimName, parseJobKey, toClaimName } from './job-key.ts';
import type { JobKey, JobSpec } from './jobs.ts';

/** Who may start a job, written once. WARNING: on users' clusters; fields are only ever added. */
const jobClaim = z.looseObject({
  formatVersion: z.number(),
  key: z.string(),
  /** `host:port` of the gateway that alone may start it. */
  host: z.string(),
  /** Boot ID of the host when the job was claimed. If it has changed, the job is not started. */
  bootId: z.string(),
  /** sha256 of the input, to tell a retry from another job. */
  inputDigest: z.string(),
  /** It is never read again: only its digest is compared. */
  input: z.unknown(),
  claimedAt: z.string(),
});
export type JobClaim = z.output<typeof jobClaim>;

const LAUNCHED = '.launched';

/** Each job has one such file in its folder. The others are drafts, or say that it was started. */
export const isClaimName = (name: string): boolean => !name.startsWith('.') && !name.endsWith(LAUNCHED);

/**
 * Claims on the cluster's HDFS (H28, H29), below `<runsDir>/<runId>/jobs/`:
 *
 *     <step>~<subject>~<generation>            the claim; create-if-absent
 *     <step>~<subject>~<generation>.launched   its host has started it, and where: so that it is not started again
 *                                              when the host's folder is lost
 */
export class JobClaims {
  readonly #files: FileStore;
  readonly #runsDir: string;
  /** A claim never changes, and a job is polled often. */
  readonly #known = new Map<JobKey, JobClaim>();

  constructor(files: FileStore, runsDir: string) {
    this.#files = files;
    this.#runsDir = runsDir;
  }

  async read(key: JobKey): Promise<JobClaim | undefined> {
    return this.#known.get(key) ?? (await this.readFresh(key));
  }

  /** Reads past the cache: someone else may have removed it. */
  async readFresh(key: JobKey): Promise<JobClaim | undefined> {
    this.#known.delete(key);
    const text = await this.#files.read(this.#path(key));
    if (text === undefined) return undefined;
    const claim = parseClaim(text, key);
    this.#known.set(key, claim);
    return claim;
  }

  /** The claim that stands: ours, just created, or the one that was there. */
  async ensure(job: JobSpec, place: { host: string; bootId: string }): Promise<{ claim: JobClaim; created: boolean }> {
    const { key, ...input } = job;
    const claim: JobClaim = {
      formatVersion: 1,
      key,
      ...place,
      inputDigest: digestInput(job),
      input,
      claimedAt: new Date().toISOString(),
    };
    // The step that starts it is the only one that no cancellation waits for: it may come when the run is closed.
    const options = job.kind === 'disk-guard' ? { within: this.#runOf(key) } : {};
    if (await this.#files.create(this.#path(key), JSON.stringify(claim, undefined, 2), options)) {
      this.#known.set(key, claim);
      return { claim, created: true };
    }
    const standing = await this.readFresh(key);
    if (standing === undefined)
      throw new Failure('job.unknown', `The claim of job ${key} was removed while it was being made; look again.`);
    return { claim: standing, created: false };
  }

  async noteLaunched(key: JobKey, process: Record<string, string>): Promise<void> {
    const content = JSON.stringify(process, undefined, 2);
    await this.#files.create(this.#path(key) + LAUNCHED, content, { within: this.#runOf(key) });
  }

  async isLaunched(key: JobKey): Promise<boolean> {
    return (await this.#files.read(this.#path(key) + LAUNCHED)) !== undefined;
  }

  /** The claim goes last: without it nothing would know of the rest. */
  async remove(key: JobKey): Promise<void> {
    await this.#files.remove(this.#path(key) + LAUNCHED);
    await this.#files.remove(this.#path(key));
    this.#known.delete(key);
  }

  async list(runId: string): Promise<JobKey[]> {
    const entries = await this.#files.list(`${this.#runsDir}/${runId}/jobs`);
    return entries
      .filter(({ name, directory }) => !directory && isClaimName(name))
      .map(({ name }) => fromClaimName(runId, name))
      .filter((key) => key !== undefined)
      .sort();
  }

  #runOf(key: JobKey): string {
    return `${this.#runsDir}/${parseJobKey(key).runId}`;
  }

  #path(key: JobKey): string {
    return `${this.#runOf(key)}/jobs/${toClaimName(parseJobKey(key))}`;
  }
}

function parseClaim(text: string, key: JobKey): JobClaim {
  const parsed = parseFile(text, jobClaim);
  if ('value' in parsed && parsed.value.key === key) return parsed.value;
  throw new Failure(
    'job.unknown',
    `The claim of job ${key} is damaged: ${text.slice(0, 200)}. It is not started again.`,
  );
}

/** Refuses a key that was used for another input: a new one needs a new generation. */
export function requireSameInput(job: JobSpec, claim: JobClaim): void {
  if (claim.inputDigest === digestInput(job)) return;
  const message = `Job ${job.key} was started at ${claim.claimedAt} with different input, so it is not started again.`;
  throw new Failure('job.conflict', message, { host: claim.host });
}

function digestInput({ key: _key, ...input }: JobSpec): string {
  return digestOf({ ...input, tunedArgs: undefined });
}
