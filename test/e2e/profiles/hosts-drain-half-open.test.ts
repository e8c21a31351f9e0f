import { defineCutoverLinksTest } from './broken-links.ts';

defineCutoverLinksTest('proveDrained', 'half-open');
