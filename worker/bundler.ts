/** The program of the process that `bundleOurWorkflows` starts. Its one argument is the order, as JSON. */
import { type BundleOptions, bundleWorkflowCode, DefaultLogger, type LogEntry } from '@temporalio/worker';

export type BundlerOrder = Pick<BundleOptions, 'workflowsPath' | 'payloadConverterPath' | 'failureConverterPath'>;

/** Lines of the log, and last the code or the error. */
export type BundlerAnswer = Pick<LogEntry, 'level' | 'message'> | { code: string } | { error: Error };

function answer(what: BundlerAnswer): void {
  process.send?.(what);
}

const order = JSON.parse(process.argv[2] ?? '') as BundlerOrder;
const logger = new DefaultLogger('DEBUG', ({ level, message }) => answer({ level, message }));
try {
  answer({ code: (await bundleWorkflowCode({ ...order, logger })).code });
} catch (error) {
  answer({ error: new Error(error instanceof Error ? error.message : String(error)) });
}
