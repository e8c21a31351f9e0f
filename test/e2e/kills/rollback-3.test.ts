import { defineKilledRollbackTest } from './killed-moves.ts';

defineKilledRollbackTest(3);
