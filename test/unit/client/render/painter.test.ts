import { expect, test } from 'vitest';
import type { AppContext } from '../../../../client/terminal/context.ts';
import { createOutput } from '../../../../client/terminal/output.ts';
import { createPainter } from '../../../../client/render/painter.ts';

function open(options: { isTerminal: boolean; env?: NodeJS.ProcessEnv; json?: boolean; columns?: number }) {
  const written = { stdout: '', stderr: '' };
  const { isTerminal, env = {}, columns = 40 } = options;
  const stdout = { columns, write: (text: string) => Boolean((written.stdout += text)) };
  const process = { stdout, stderr: { write: (text: string) => void (written.stderr += text) } };
  const context = { process, env, isTerminal, program: 'temporal-hbase' } as unknown as AppContext;
  const output = createOutput(context, { json: options.json === true });
  return { written, output, painter: createPainter(context, output) };
}

test('a pipe: a line for a change, none for a figure that ticks', () => {
  const { written, painter } = open({ isTerminal: false });
  for (const line of ['copying; lag 1.0 s', 'copying; lag 2.5 s', 'copying; lag 2 min 3 s', 'verifying'])
    painter.paint({ full: [], line });
  expect(written.stdout.split('\n').filter(Boolean)).toEqual([
    'copying; lag 1.0 s',
    'copying; lag 2 min 3 s',
    'verifying',
  ]);
});

test('--json: the changes go to stderr', () => {
  const { written, painter } = open({ isTerminal: true, json: true });
  painter.paint({ full: ['whole'], line: 'copying' });
  expect(written).toEqual({ stdout: '', stderr: 'copying\n' });
});

test('a terminal: a long line is whole, and the next picture begins where this one began', () => {
  const { written, painter } = open({ isTerminal: true, columns: 40 });
  const approve = `approve: temporal-hbase approve w --digest ${'2d71'.repeat(16)}`;
  painter.paint({ full: ['one', 'two\nin one line', '', approve, 'x'.repeat(40)], line: '' });
  expect(written.stdout).toContain(`${approve}\n`);
  painter.paint({ full: ['end'], line: '' });
  expect(written.stdout).toContain('\u001B[7A');
});
