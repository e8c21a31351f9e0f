import { defineProfileTests } from './profile-tests.ts';

defineProfileTests({ like: 'bucket', storage: ['azure'] });
