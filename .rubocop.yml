# `npm run check` runs the department Lint alone, on the files that scripts/checks/shell-and-ruby.ts selects.
AllCops:
  NewCops: disable
  SuggestExtensions: false
