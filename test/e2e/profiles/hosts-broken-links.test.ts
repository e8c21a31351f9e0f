import { defineBrokenLinksTest } from './broken-links.ts';

defineBrokenLinksTest({
  copy: ['old to new', 'half-open'],
  catchUp: ['worker to new-gateway', 'cut'],
  fence: [
    ['old-gateway to old', 'half-open'],
    ['new-gateway to new', 'cut'],
  ],
  drain: ['worker to old-gateway', 'half-open'],
});
