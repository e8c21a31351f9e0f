import { defineProfileTests } from './profile-tests.ts';

defineProfileTests({ like: 'cdh5' }, { accepted: ['bug.HBASE-23205'], hasNamespaces: false });
