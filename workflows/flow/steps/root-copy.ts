import type { RootCopySteps } from '../../contract/root-copy/copy-root.ts';
import { changed, copied, type StepTable } from './step-row.ts';

export const ROOT_COPY_STEPS: StepTable<RootCopySteps> = {
  planRootCopy: { timeout: 'change' },
  copyRootFolder: { timeout: 'job', dryRun: copied },
  fenceCluster: { timeout: 'change', dryRun: changed },
  recordCluster: { timeout: 'job', dryRun: changed },
  stopHBase: { timeout: 'job', dryRun: changed },
  startHBase: { timeout: 'job', dryRun: changed },
  sealRootCopy: { timeout: 'job', dryRun: () => ({ files: 0, sizeBytes: 0 }) },
  planRootOpening: { timeout: 'change' },
  compareCluster: { timeout: 'job', dryRun: ({ run }) => ({ cluster: run.source, tables: [], findings: [] }) },
  openCluster: { timeout: 'change', dryRun: changed },
};
