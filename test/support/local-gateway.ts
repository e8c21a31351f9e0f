import { spawn } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { ClusterConfig } from '../../activities/inventory/inventory.ts';
import type { RemoteChannel } from '../../activities/ssh/exec.ts';
import type { Gateway } from '../../activities/ssh/gateway.ts';

interface LocalGatewayOptions {
  /** Path of the program `hbase`. */
  hbase: string;
  workDir: string;
  environment?: Record<string, string>;
  onUpload?: (path: string) => void;
}

/** A gateway of the cluster `old` that runs on this host what the real one runs over SSH. */
export function createLocalGateway({ hbase, workDir, environment, onUpload }: LocalGatewayOptions): Gateway {
  return {
    cluster: { name: 'old', workDir, programs: { hbase } } as unknown as ClusterConfig,
    hostInUse: 'local:22',
    hosts: ['local:22'],
    exec: () => Promise.reject(new Error('not needed')),
    open: async (argv) => openLocalChannel(argv, { ...process.env, ...environment }),
    upload: async ({ path, content }) => {
      onUpload?.(path);
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, content);
    },
  };
}

function openLocalChannel([command = '', ...args]: readonly string[], env: NodeJS.ProcessEnv): RemoteChannel {
  const child = spawn(command, args, { env, stdio: 'pipe' });
  child.stdin.on('error', () => undefined);
  return {
    host: 'local',
    stdin: child.stdin,
    stdout: child.stdout,
    stderr: child.stderr,
    exit: new Promise((resolve) => {
      child.on('close', (code, signal) =>
        resolve({
          ...(code === null ? {} : { exitCode: code }),
          ...(signal === null ? {} : { signal: signal.slice(3) }),
        }),
      );
    }),
    close: () => {
      child.stdin.end();
      child.kill();
    },
  };
}
