import { SHELLS, type Shell } from '../terminal/completion-scripts.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { defineCommand } from '../terminal/define-command.ts';

const isShell = (name: string): name is Shell => Object.hasOwn(SHELLS, name);

export const completionCommand = defineCommand<object>({
  brief: 'Print a script that completes commands and options in a shell',
  description:
    'Prints a script that completes commands, options and their values in a shell. The script asks the installed ' +
    'program, so it stays correct after an upgrade. It completes only the word `temporal-hbase`.',
  examples: [
    'temporal-hbase completion bash > ~/.local/share/bash-completion/completions/temporal-hbase',
    'temporal-hbase completion zsh > ~/.zfunc/_temporal-hbase   # with `fpath+=~/.zfunc` before `compinit`',
    'temporal-hbase completion fish > ~/.config/fish/completions/temporal-hbase.fish',
  ],
  flags: {},
  arguments: [{ placeholder: 'shell', brief: Object.keys(SHELLS).join(', ') }],
  isLocal: true,
  run({ arguments: [shell = ''], output }) {
    if (!isShell(shell)) {
      const known = Object.keys(SHELLS).join(', ');
      throw new Failure('request.invalid', `"${shell}" is not a known shell; completion exists for: ${known}.`);
    }
    const script = SHELLS[shell];
    output.document({ shell, script });
    output.verbatim(script.trimEnd());
    return Promise.resolve();
  },
});
