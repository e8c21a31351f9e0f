import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { DataConverter } from '@temporalio/common';
import type { Logger } from '@temporalio/worker';
import type { BundlerAnswer, BundlerOrder } from './bundler.ts';

/** A Git clone runs the TypeScript sources, and the published package runs compiled files. */
export const SUFFIX = import.meta.url.endsWith('.ts') ? 'ts' : 'js';

export const WORKFLOWS_PATH = fileURLToPath(new URL(`../workflows/index.${SUFFIX}`, import.meta.url));

const TIME_LIMIT_MS = 10 * 60_000;

/**
 * Bundles our workflows in a child process, with the SDK that is installed. If `Worker.create` bundled them, the worker
 * would keep webpack's 200 MB for its whole life, and log webpack's report as INFO. Here the report is DEBUG, unless
 * the build fails.
 */
export function bundleOurWorkflows(logger: Logger, dataConverter: DataConverter = {}): Promise<{ code: string }> {
  const { payloadConverterPath, failureConverterPath } = dataConverter;
  const order: BundlerOrder = { workflowsPath: WORKFLOWS_PATH, payloadConverterPath, failureConverterPath };
  const bundler = fork(new URL(`./bundler.${SUFFIX}`, import.meta.url), [JSON.stringify(order)], {
    // The flags of the worker's own Node, such as `--inspect`, are not for the bundler.
    execArgv: [],
    serialization: 'advanced',
    timeout: TIME_LIMIT_MS,
  });
  return new Promise((resolve, reject) => {
    bundler.on('message', (answer: BundlerAnswer) => {
      if ('code' in answer) resolve(answer);
      else if ('error' in answer) reject(answer.error);
      else logger.log(answer.level === 'INFO' ? 'DEBUG' : answer.level, answer.message);
    });
    bundler.on('error', reject);
    bundler.on('close', (exitCode, signal) => {
      reject(new Error(`The process that bundles the workflows has ended without an answer (${signal ?? exitCode}).`));
    });
  });
}
