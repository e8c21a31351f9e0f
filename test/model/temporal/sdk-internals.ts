// What the tests take from inside of the Temporal SDK. It promises nothing about these: an upgrade that moves one breaks
// here and nowhere else.
export { TextDecoder as SdkTextDecoder, TextEncoder as SdkTextEncoder } from '@temporalio/common/lib/encoding.js';
export { historyToJSON } from '@temporalio/common/lib/proto-utils.js';
export { msToNumber, msToTs, optionalTsToMs } from '@temporalio/common/lib/time.js';
export { parseWorkflowCode } from '@temporalio/worker/lib/worker.js';
export type { Workflow } from '@temporalio/worker/lib/workflow/interface.js';
export { ReusableVMWorkflowCreator } from '@temporalio/worker/lib/workflow/reusable-vm.js';
export { globalHandlers } from '@temporalio/worker/lib/workflow/vm-shared.js';
export type { WorkflowBundleWithSourceMapAndFilename } from '@temporalio/worker/lib/workflow/workflow-worker-thread/input.js';
