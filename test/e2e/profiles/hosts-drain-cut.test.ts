import { defineCutoverLinksTest } from './broken-links.ts';

defineCutoverLinksTest('proveDrained', 'cut');
