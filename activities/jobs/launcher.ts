import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Failure } from '../../workflows/contract/failure.ts';
import { type Neighbours, reachNameservices } from '../hbase/nameservices.ts';
import type { ClusterConfig } from '../inventory/inventory.ts';
import type { ExecResult } from '../ssh/exec.ts';
import type { Gateway } from '../ssh/gateway.ts';
import type { JobClaim } from './job-claims.ts';
import { isAgentJob, isCountedTool, toJobCommand, toSeconds } from './job-command.ts';
import { parseHostState, type HostState } from './host-state.ts';
import { parseJobKey } from './job-key.ts';
import type { AgentJob, JobKey, JobSpec } from './jobs.ts';

/** A script that is uploaded to a gateway unless the gateway already has a file of its name. */
export interface Script {
  /** The name includes a hash of the content. */
  fileName: string;
  content: string;
}

/**
 * Returns the Ruby script for a kind of job. The script is run as
 * `hbase <JRUBY arguments> <script> <JSON file with its settings>`.
 */
export type AgentScriptOf = (kind: AgentJob['kind']) => Script;

export interface LauncherOptions {
  gateway: Gateway;
  agentScript: AgentScriptOf;
  runnerIdleSeconds: number;
  neighbours?: Neighbours | undefined;
}

/** The exit code that means that a script is not on the host yet. */
const SCRIPT_MISSING = 96;
const RUN_SCRIPT = `for f in "$1" "$2"; do [ -z "$f" ] || [ -f "$f" ] || exit ${SCRIPT_MISSING}; done; s=$1; shift 2; exec sh "$s" "$@"`;
const REHEARSED = '"$1" org.apache.hadoop.hbase.util.VersionInfo && echo "$2" && exec sleep 120';
const EXEC_TIMEOUT_MS = 120_000;

/**
 * Whether the login manager kills the user's processes at logout: it is configured to, and lingering is off for the
 * user.
 */
export function endsAtLogout({ linger, kills }: { linger: string; kills: string }): boolean {
  return kills === 'yes' && linger !== 'yes';
}

/** Drives `launch.sh` on gateway hosts. Every call is safe to repeat. */
export class Launcher {
  /** The line that a test job prints after HBase's program has run. */
  static readonly READY = 'temporal-hbase: ready';
  readonly #gateway: Gateway;
  readonly #launch = loadAsset('launch', 'sh');
  readonly #runner = loadToolScript('runner');
  readonly #oneTool = loadToolScript('one_tool');
  readonly #options: LauncherOptions;

  constructor(options: LauncherOptions) {
    this.#gateway = options.gateway;
    this.#options = options;
  }

  /** Returns a host's boot ID. Success also shows that the host is reachable and can store our files. */
  async probe(host: string): Promise<string> {
    const result = await this.#run(host, { args: ['probe'] });
    const boot = /^boot=(\S+)/m.exec(result.stdout)?.[1];
    if (boot === undefined) throw this.#refuse(host, result);
    return boot;
  }

  /** Starts the job, or attaches to it if it was already started. */
  async start(claimed: JobSpec, { host, bootId }: JobClaim): Promise<HostState> {
    const { job, cluster } = await this.#reach(claimed);
    const script = this.#scriptOf(job);
    const { argv, input, shared } = toJobCommand(job, {
      cluster,
      scripts: {
        runner: this.#runner.fileName,
        agent: script?.fileName ?? '',
        runnerIdleSeconds: this.#options.runnerIdleSeconds,
      },
    });
    const head = shared
      ? ['submit', this.#folder(job.key), bootId, this.#runnerFolder(argv), entryName(job.key)]
      : ['start', this.#folder(job.key), bootId, String(toSeconds(job.timeLimitMs))];
    return await this.#runForState(host, { args: [...head, ...argv], stdin: input, script, login: true });
  }

  poll({ key, host, bootId }: JobClaim, logFrom: number): Promise<HostState> {
    return this.#runForState(host, { args: ['poll', this.#folder(key), bootId, String(logFrom)] });
  }

  /** Sends a fence guard the message that arms or dismisses it. Only the first message takes effect. */
  tell({ key, host, bootId }: JobClaim, order: string): Promise<HostState> {
    return this.#runForState(host, { args: ['tell', this.#folder(key), bootId, '0'], stdin: order });
  }

  stop({ key, host, bootId }: JobClaim): Promise<HostState> {
    return this.#runForState(host, { args: ['stop', this.#folder(key), bootId, '0'] });
  }

  remove({ key, host, bootId }: JobClaim): Promise<HostState> {
    return this.#runForState(host, { args: ['remove', this.#folder(key), bootId, '0'] });
  }

  /**
   * Starts a test job, detached like every job, which runs HBase's smallest program and then sleeps. The caller chooses
   * `name`.
   */
  rehearse(host: string, { name, bootId }: Rehearsal): Promise<HostState> {
    const program = ['sh', '-c', REHEARSED, 'sh', this.#gateway.cluster.programs.hbase, Launcher.READY];
    const args = ['start', this.#rehearsal(name), bootId, '120', ...program];
    return this.#runForState(host, { args, login: true });
  }

  readRehearsal(host: string, { name, bootId }: Rehearsal): Promise<HostState> {
    return this.#runForState(host, { args: ['poll', this.#rehearsal(name), bootId, '0'] });
  }

  async endRehearsal(host: string, { name, bootId }: Rehearsal): Promise<void> {
    for (const verb of ['stop', 'remove'])
      await this.#runForState(host, { args: [verb, this.#rehearsal(name), bootId, '0'] });
  }

  /** Reads what the host's login manager does when a session ends. The values are empty if the host has none. */
  async readSession(host: string): Promise<{ linger: string; kills: string; user: string }> {
    const { stdout } = await this.#run(host, { args: ['session'] });
    const read = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(stdout)?.[1] ?? '';
    return { linger: read('linger'), kills: read('kills'), user: read('user') };
  }

  #rehearsal(name: string): string {
    return `${this.#gateway.cluster.workDir}/rehearsals/${name}`;
  }

  /**
   * Adds the settings by which the job reaches other clusters' HDFS. They are added at launch and not stored with the
   * job's input, since those clusters' NameNodes may move.
   */
  async #reach(job: JobSpec): Promise<{ job: JobSpec; cluster: ClusterConfig }> {
    const { cluster } = this.#gateway;
    const { neighbours } = this.#options;
    if (neighbours === undefined) return { job, cluster };
    const { wanted, settings } = await reachNameservices(job, cluster.name, neighbours);
    const options = Object.entries(settings).map(([name, value]) => `-D${name}=${value}`);
    const mapReduce = { ...cluster.mapReduce, options: [...options, ...cluster.mapReduce.options] };
    return { job: wanted, cluster: { ...cluster, mapReduce } };
  }

  #scriptOf(job: JobSpec): Script | undefined {
    if (isAgentJob(job)) return this.#options.agentScript(job.kind);
    if (job.kind !== 'tool') return undefined;
    if (job.runIn === 'shared') return this.#runner;
    return isCountedTool(job) ? this.#oneTool : undefined;
  }

  #folder(key: JobKey): string {
    const { runId, step, subject, generation } = parseJobKey(key);
    return `${this.#gateway.cluster.workDir}/jobs/${runId}/${step}/${subject}/${generation}`;
  }

  /**
   * Returns the folder of the runner, the JVM in which several small jobs run. Jobs share a runner if they have the
   * same program, environment and runner script.
   */
  #runnerFolder(argv: string[]): string {
    const { environment, kerberos, name } = this.#gateway.cluster;
    const identity = JSON.stringify([argv, environment, kerberos, name]);
    return `${this.#gateway.cluster.workDir}/runners/${createHash('sha256').update(identity).digest('hex').slice(0, 16)}`;
  }

  #path({ fileName }: Script): string {
    return `${this.#gateway.cluster.workDir}/bin/${fileName}`;
  }

  async #runForState(host: string, call: ScriptCall): Promise<HostState> {
    const result = await this.#run(host, call);
    const state = result.exitCode === 0 ? parseHostState(result.stdoutBytes) : undefined;
    if (state === undefined) throw this.#refuse(host, result);
    return state;
  }

  async #run(host: string, { args, stdin = '', script, login = false }: ScriptCall): Promise<ExecResult> {
    const paths = [this.#path(this.#launch), script === undefined ? '' : this.#path(script)];
    const argv = ['sh', '-c', RUN_SCRIPT, 'sh', ...paths, ...args];
    const options = { host, login, stdin, timeoutMs: EXEC_TIMEOUT_MS };
    const result = await this.#gateway.exec(argv, options);
    if (result.exitCode !== SCRIPT_MISSING) return result;
    for (const { fileName, content } of script === undefined ? [this.#launch] : [this.#launch, script]) {
      await this.#gateway.upload({ path: this.#path({ fileName, content }), content, mode: 0o600 }, { host });
    }
    return await this.#gateway.exec(argv, options);
  }

  #refuse(host: string, { exitCode, signal, stderr, stdout }: ExecResult): Failure {
    const { name, workDir } = this.#gateway.cluster;
    const detail = stderr.trim() || stdout.trim().slice(0, 200) || `exit code ${exitCode ?? signal ?? 'unknown'}`;
    const message = `The job launcher on ${host} of ${name} failed in the work folder ${workDir}: ${detail}`;
    return new Failure('gateway.work-folder', message, { cluster: name, host });
  }
}

export interface Rehearsal {
  name: string;
  bootId: string;
}

interface ScriptCall {
  args: string[];
  stdin?: string;
  /** A script that the call needs in addition to the launcher. */
  script?: Script | undefined;
  login?: boolean;
}

function entryName(key: JobKey): string {
  return createHash('sha256').update(key).digest('hex');
}

function loadAsset(name: string, suffix: string): Script {
  return toScript({ name, suffix, content: readAsset(`./assets/${name}.${suffix}`) });
}

/** Includes `login.rb`, so that the script logs in the same way as the agent. */
function loadToolScript(entry: 'runner' | 'one_tool'): Script {
  const parts = ['../hbase/agent/login.rb', './assets/tools.rb', `./assets/${entry}.rb`];
  return toScript({ name: entry, suffix: 'rb', content: parts.map(readAsset).join('\n') });
}

// The published package has the assets beside the compiled files, so the path must not depend on this file's extension.
function readAsset(path: string): string {
  return readFileSync(new URL(path, import.meta.url), 'utf8');
}

function toScript({ name, suffix, content }: { name: string; suffix: string; content: string }): Script {
  const hash = createHash('sha256').update(content).digest('hex').slice(0, 16);
  return { fileName: `${name}-${hash}.${suffix}`, content };
}
