const HERE = { storage: 'hdfs://old' };

/** What `listBackups` answers for an empty root on the cluster's own HDFS. */
export const EMPTY_CATALOGUE = { backups: [], damaged: [], copies: [], places: [HERE, HERE], coverage: [], sets: [] };
