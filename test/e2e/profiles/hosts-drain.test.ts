import { defineCutoverLinksTest } from './broken-links.ts';

defineCutoverLinksTest('proveDrained', { firstFault: 'cut' });
