import type { Command, RouteMap } from '@stricli/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createApp } from '../../../../client/app.ts';
import type { AppContext } from '../../../../client/terminal/context.ts';
import { splitList } from '../../../../client/terminal/flags.ts';
import { WORDS } from '../../../support/written-input.ts';
import { runCli } from '../run-cli.ts';

/** Each command with the names of its options that take a value. */
function listOptions(target: Command<AppContext> | RouteMap<AppContext>, path: string[] = []): [string, string[]][] {
  if (!('loader' in target)) {
    return target
      .getAllEntries()
      .flatMap(({ name, target }) => listOptions(target, [...path, name['convert-camel-to-kebab']]));
  }
  const flags = Object.entries<{ kind: string }>(target.parameters.flags ?? {}).filter(
    ([, { kind }]) => kind !== 'boolean',
  );
  return [[path.join(' '), flags.map(([name]) => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`))]];
}

/** The commands that read a request, a time or a duration. None of them does anything before it connects. */
const COMMANDS = listOptions(createApp().root).filter(([, options]) =>
  ['input', 'since', 'rpo'].some((name) => options.includes(name)),
);

test.each(COMMANDS)('%s: no option values cause an internal error', async (command, options) => {
  const values = fc.oneof(fc.constantFrom(...WORDS), fc.string({ unit: 'binary', minLength: 2 }));
  const places = Object.fromEntries(
    ['cluster', 'root'].filter((name) => options.includes(name)).map((name) => [name, 'old']),
  );
  await fc.assert(
    fc.property(fc.dictionary(fc.constantFrom(...options), values, { maxKeys: 3 }), async (typed) => {
      const args = Object.entries({ ...places, ...typed }).map(([name, value]) => `--${name}=${value}`);
      const { stderr, exitCode } = await runCli([...command.split(' '), ...args]);
      expect(stderr).not.toContain('error internal');
      expect(exitCode).not.toBe(70);
    }),
    { numRuns: 30 },
  );
});

test('splitList: accepts a file from Windows, with BOM and CRLF', () => {
  expect(splitList('\uFEFForders\r\nshop:*\r\n\r\na, b,')).toEqual(['orders', 'shop:*', 'a', 'b']);
});
