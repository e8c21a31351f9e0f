import { defineCutoverLinksTest } from './broken-links.ts';

defineCutoverLinksTest('fenceTables', { firstFault: 'half-open' });
