/** Tests which cluster an observer joins. */
import { expect, test } from 'vitest';
import {
  isPreferred,
  type Sighting,
} from '../../../../machines/cluster/membership/genesis-setup.ts';

const sight = (generation: number, more: Partial<Sighting> = {}): Sighting => ({
  group: `${generation}.1.n1.0`,
  hasLeader: true,
  isRetired: false,
  ...more,
});

test.each([
  ['a recovered cluster to its predecessor', sight(2), sight(1)],
  ['a cluster that can commit to one that cannot', sight(1), sight(2, { hasLeader: false })],
  [
    'any cluster to a retired leader',
    sight(1, { hasLeader: false }),
    sight(1, { isRetired: true }),
  ],
])('an observer prefers %s', (_, better, worse) => {
  expect([isPreferred(better, worse), isPreferred(worse, better)]).toEqual([true, false]);
});
