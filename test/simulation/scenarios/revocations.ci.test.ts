/** Mixes revocations with partitions, merges, recoveries and replaced boards, in virtual time. */
import { expect, test } from 'vitest';
import { generateIncidents } from '../../../simulation/scenarios/incident-run.ts';
import { listSeeds, sized } from '../../size.ts';
import { runRevocations, SeededKeyring } from './revocation-field.ts';

// In seed 23, an unsigned order from a bench outranks a signed one when a board is replaced.
test.each([
  { seed: 3, kinds: ['recover', 'recover'] },
  { seed: 4, kinds: ['bootApart', 'replaceBoards'] },
  { seed: 23, kinds: ['restoreImage', 'installFromBench'] },
] as const)('a revoked key never works again at a node that knows (seed $seed)', async (run) => {
  const { violations, counts } = await runRevocations({ ...run, nodes: 3 });
  expect(violations).toEqual([]);
  expect(Object.values(counts)).not.toContain(0);
});

test.each(listSeeds(10, sized(1, 40)))(
  'a revoked key survives no random incident (seed %i)',
  async (seed) => {
    const incidents = generateIncidents({ seed, nodes: 3, durationMs: 135_000, faults: 'none' });
    const run = { seed, nodes: 3 + (seed % 2), kinds: incidents.map(({ kind }) => kind) };
    expect((await runRevocations(run)).violations).toEqual([]);
  },
);

/** Accepts the messages of revoked keys. */
class LenientKeyring extends SeededKeyring {
  override open(bytes: Uint8Array): ReturnType<SeededKeyring['open']> {
    const result = super.open(bytes);
    return 'fault' in result && result.holder ? { by: 'operator' } : result;
  }
}

test('boards that accept a revoked key violate the invariant, but their cabinets follow none of its orders', async () => {
  const run = { seed: 3, nodes: 3, kinds: ['recover'], BoardKeyring: LenientKeyring } as const;
  const { violations } = await runRevocations(run);
  expect(violations).toContainEqual(expect.stringMatching(/accepted a replica.propose/));
  expect(violations).not.toContainEqual(expect.stringMatching(/began to follow/));
});
