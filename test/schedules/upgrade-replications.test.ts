import { describeUpgrades } from './harness/upgrade/describe-upgrades.ts';
import { REPLICATIONS } from './harness/upgrade/migration-stories.ts';

describeUpgrades(REPLICATIONS);
