import { type Comparison, startComparison } from '../../comparing/comparison.ts';

/** Snapshots and replication keep the tags of cells, so a migration compares them too. CopyTable and Import do not. */
export async function startProof(...asked: Parameters<typeof startComparison>): Promise<Comparison> {
  const comparison = await startComparison(...asked);
  const bounds: Comparison['bounds'] = () => {
    const { source, target } = comparison.bounds();
    return { source: { ...source, withTags: true }, target: { ...target, withTags: true } };
  };
  return { ...comparison, bounds };
}

export async function startFencedProof(...asked: Parameters<typeof startComparison>): Promise<Comparison> {
  return { ...(await startProof(...asked)), isFenced: true };
}
