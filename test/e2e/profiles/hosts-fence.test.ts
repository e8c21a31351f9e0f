import { defineCutoverLinksTest } from './broken-links.ts';

defineCutoverLinksTest('fenceTables', { firstFault: 'cut' });
