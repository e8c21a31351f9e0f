import { describeSeeds } from './harness/describe-seeds.ts';

/** `npm run test:changed` runs these after a change of workflow code. */
describeSeeds({ from: 601, to: 621 });
