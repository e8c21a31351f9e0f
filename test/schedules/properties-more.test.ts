import { describeSeeds } from './harness/describe-seeds.ts';

/** CI runs these after a change of a migration, beside those of `properties-few`. */
describeSeeds({ from: 621, to: 701 });
