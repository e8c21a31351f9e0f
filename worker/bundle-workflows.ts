import { fileURLToPath } from 'node:url';
import type { DataConverter } from '@temporalio/common';
import { bundleWorkflowCode, type Logger } from '@temporalio/worker';

/** Our workflows: sources in a clone, compiled in the package. */
export const WORKFLOWS_PATH = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? '../workflows/index.ts' : '../workflows/index.js', import.meta.url),
);

/** Node's code for reading `fs.F_OK` and its like. */
const FS_CONSTANTS_DEPRECATED = 'DEP0176';

/**
 * Bundles our workflows with the SDK that is installed. `Worker.create` would do the same, but it logs webpack's whole
 * report as INFO. Here the report is DEBUG, unless the build fails.
 */
export function bundleOurWorkflows(logger: Logger, dataConverter: DataConverter = {}): Promise<{ code: string }> {
  const { payloadConverterPath, failureConverterPath } = dataConverter;
  return withoutFsWarning(() =>
    bundleWorkflowCode({
      workflowsPath: WORKFLOWS_PATH,
      payloadConverterPath,
      failureConverterPath,
      logger: withInfoAsDebug(logger),
    }),
  );
}

function withInfoAsDebug(logger: Logger): Logger {
  return {
    log: (level, message, meta) => logger.log(level === 'INFO' ? 'DEBUG' : level, message, meta),
    trace: (message, meta) => logger.trace(message, meta),
    debug: (message, meta) => logger.debug(message, meta),
    info: (message, meta) => logger.debug(message, meta),
    warn: (message, meta) => logger.warn(message, meta),
    error: (message, meta) => logger.error(message, meta),
  };
}

/**
 * The bundler of newer SDKs (seen in 1.28) copies every property of `node:fs`, and Node 24 warns about the deprecated ones.
 * No operator can act on that, and it breaks a log of JSON lines. Every other warning passes.
 */
async function withoutFsWarning<T>(work: () => Promise<T>): Promise<T> {
  const { emitWarning } = process;
  process.emitWarning = (...warning: unknown[]) => {
    if (!warning.includes(FS_CONSTANTS_DEPRECATED)) Reflect.apply(emitWarning, process, warning);
  };
  try {
    return await work();
  } finally {
    process.emitWarning = emitWarning;
  }
}
