import { defineKilledFailoverTests } from './killed-moves.ts';

defineKilledFailoverTests();
