import { defineCopyLinksTest } from './broken-links.ts';

defineCopyLinksTest();
