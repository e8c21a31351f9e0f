import { createRequire } from 'node:module';
import path from 'node:path';
import { expect, test } from 'vitest';
import { checkOutRelease } from '../../support/releases.ts';
import { startProof } from '../activities/migration/proof/proof-fixture.ts';

test('a round continues from the checkpoint of 0.4.0: it reads no WAL again, and finds the row that was carried', async () => {
  const file = path.join(checkOutRelease('0.4.0'), 'activities/steps/migration/compare/renew-proofs.ts');
  const { renewProofs: released } = createRequire(import.meta.url)(file);
  const proof = await startProof();
  await proof.writeMany(100);
  proof.putUnshipped('5a5a');
  const input = await proof.openNext();
  const before = await proof.call(released, input);
  const today = await proof.endRenewal(input);
  expect(today).toMatchObject({ isSummed: true, different: [{ exampleKeys: ['5a5a'] }] });
  expect(today.walBytes).toBeLessThan(before.walBytes / 5);
});
