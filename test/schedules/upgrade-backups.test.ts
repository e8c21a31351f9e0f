import { BACKUPS, EXPIRIES } from './harness/upgrade/backup-stories.ts';
import { describeUpgrades } from './harness/upgrade/describe-upgrades.ts';

describeUpgrades(BACKUPS);
describeUpgrades(EXPIRIES);
