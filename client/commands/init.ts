import { FAILURES } from '../../workflows/contract/failures.ts';
import type { InitFlags } from '../init/init-clusters-file.ts';
import { defineCommand } from '../terminal/define-command.ts';
import { text } from '../terminal/flags.ts';

export const initCommand = defineCommand<InitFlags>({
  brief: 'Log in to the gateways, and write a first clusters file',
  description:
    'Shows the host key of each gateway, logs in, finds the programs, sudo and Kerberos, and writes a clusters file. It ' +
    'changes nothing on a gateway, and never overwrites a file.',
  examples: [
    'temporal-hbase init old=ops@gw1.example.org new=ops@gw2.example.org',
    'temporal-hbase init old=ops@gw1.example.org:2222 --key-file ~/.ssh/hbase --fingerprints SHA256:…',
  ],
  repeatedArgument: {
    placeholder: 'name=user@host',
    brief: 'A name for a cluster, and the SSH login or alias of its gateway',
  },
  flags: {
    file: text('File to write (default: clusters.yaml)', 'file'),
    keyFile: text('Private key of the logins (default: the keys in ~/.ssh, then the ssh agent)', 'file'),
    fingerprints: text(
      'Host keys that you have checked, comma-separated (default: those of known_hosts; a terminal asks for others)',
      'SHA256:…',
    ),
  },
  isLocal: true,
  exits: {
    [FAILURES['ssh.auth'].exit]:
      'a gateway does not answer, refuses the login or lacks HBase, or its key was not confirmed',
  },
  async run(call) {
    const { initClustersFile } = await import('../init/init-clusters-file.ts');
    await initClustersFile(call);
  },
});
