import { BACKUPS, EXPIRIES } from './harness/upgrade/backup-stories.ts';
import { describeUpgrades } from './harness/upgrade/describe-upgrades.ts';
import { MIGRATIONS, REPLICATIONS, WAITING_MIGRATIONS } from './harness/upgrade/migration-stories.ts';
import { FAILOVERS, WAYS_BACK } from './harness/upgrade/move-stories.ts';

// The first seeds of each kind, for `npm test`. The other files `upgrade-*.test.ts` run all of them, on each release.
describeUpgrades(MIGRATIONS, { firstSeeds: 4 });
describeUpgrades(WAITING_MIGRATIONS, { firstSeeds: 2 });
describeUpgrades(REPLICATIONS, { firstSeeds: 1 });
describeUpgrades(WAYS_BACK, { firstSeeds: 1 });
describeUpgrades(FAILOVERS, { firstSeeds: 1 });
describeUpgrades(BACKUPS, { firstSeeds: 3 });
describeUpgrades(EXPIRIES, { firstSeeds: 3 });
