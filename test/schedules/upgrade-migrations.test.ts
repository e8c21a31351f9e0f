import { describeUpgrades } from './harness/upgrade/describe-upgrades.ts';
import { MIGRATIONS } from './harness/upgrade/migration-stories.ts';

describeUpgrades(MIGRATIONS);
