import { defineProfileTests } from './profile-tests.ts';

defineProfileTests({ like: 'cdh6', pair: '2.0.6:2.6.1' }, { accepted: ['gateway.small-heap'] });
