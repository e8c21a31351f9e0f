import { describeUpgrades } from './harness/upgrade/describe-upgrades.ts';
import { FAILOVERS, FAILOVERS_AFTER_UPGRADE, WAYS_BACK } from './harness/upgrade/move-stories.ts';

describeUpgrades(WAYS_BACK);
describeUpgrades(FAILOVERS);
describeUpgrades(FAILOVERS_AFTER_UPGRADE);
