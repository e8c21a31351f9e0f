import { describeSeeds } from './harness/describe-seeds.ts';

/** With `properties-few`, these are the 100 seeds of `npm test`. */
describeSeeds({ from: 621, to: 701 });
