import { describeUpgrades } from './harness/upgrade/describe-upgrades.ts';
import { WAITING_MIGRATIONS } from './harness/upgrade/migration-stories.ts';

describeUpgrades(WAITING_MIGRATIONS);
