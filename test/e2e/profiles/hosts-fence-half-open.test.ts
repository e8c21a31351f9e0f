import { defineCutoverLinksTest } from './broken-links.ts';

defineCutoverLinksTest('fenceTables', 'half-open');
