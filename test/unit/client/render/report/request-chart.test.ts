import { expect, test } from 'vitest';
import { renderRequestCurve } from '../../../../../client/render/report/request-chart.ts';
import type { RequestCurve } from '../../../../../workflows/contract/migration/request-curve.ts';

const CURVE: RequestCurve = {
  startedAt: '2026-01-01T00:00:00.000Z',
  clusters: [
    {
      cluster: 'old',
      spans: [
        [0, 2_000, 0, 200],
        [2_000, 5_000, 0, 0],
        [8_000, 10_000, 0, 0],
      ],
    },
  ],
};

const toAttempt = (pausedAt: string) => ({ epoch: 1, approvedBy: 'ann', steps: [], pausedAt, writePauseMs: 3_000 });

test('a pause is drawn where the writes are at zero, and the line breaks where the cluster did not answer', () => {
  const [, writes] = renderRequestCurve(CURVE, [toAttempt('2026-01-01T00:00:02.000Z')]).split('<svg');
  expect(writes).toContain('<rect class="pause" x="226" y="28" width="249"');
  expect(writes).toContain('d="M60 28H226L226 166H475M724 166H890"');
});

test('the pause of another attempt is not drawn', () => {
  expect(renderRequestCurve(CURVE, [toAttempt('2026-01-01T01:00:00.000Z')])).not.toContain('write pause');
});
