import { expect, test } from 'vitest';
import { KINDS } from '../../../../../workflows/flow/steps/timeouts.ts';
import { msToNumber } from '../../../../model/temporal/sdk-internals.ts';

test.each(Object.entries(KINDS).filter(([kind]) => kind !== 'idleWatch'))(
  '%s: a killed worker is noticed within four seconds',
  (_kind, { heartbeatTimeout }) => {
    expect(msToNumber(heartbeatTimeout)).toBeLessThanOrEqual(4_000);
  },
);
