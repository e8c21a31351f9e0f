import { defineCutoverLinksTest } from './broken-links.ts';

defineCutoverLinksTest('proveDrained', { firstFault: 'half-open' });
