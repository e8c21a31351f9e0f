import { BACKUPS, EXPIRIES } from './harness/upgrade/backup-stories.ts';
import { describeUpgrades, listSeeds } from './harness/upgrade/describe-upgrades.ts';
import { MIGRATIONS, REPLICATIONS, WAITING_MIGRATIONS } from './harness/upgrade/migration-stories.ts';

// The first seeds of each kind, for `npm test`. The other files `upgrade-*.test.ts` run all of them.
describeUpgrades(MIGRATIONS, listSeeds(4));
describeUpgrades(WAITING_MIGRATIONS, listSeeds(2));
describeUpgrades(REPLICATIONS, listSeeds(1));
describeUpgrades(BACKUPS, listSeeds(3));
describeUpgrades(EXPIRIES, listSeeds(3));
