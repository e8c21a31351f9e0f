import { defineCutoverLinksTest } from './broken-links.ts';

defineCutoverLinksTest('fenceTables', 'cut');
