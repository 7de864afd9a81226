/**
 * Tests that a node removed by the latest voter change can still campaign until that change is
 * known to be committed.
 */
import { expect, test } from 'vitest';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import { takeAll } from '../table.ts';
import {
  appended,
  configured,
  LEADERLESS,
  lean,
  OURS,
  started,
  timing,
  vote,
  voter,
  written,
} from './election-words.ts';

const three = ['a', 'c', 'd'].map(voter);
/** Starts node b with a voter set that excludes it. `former` is the voter set before the change. */
const without = (former: readonly Voter[]) => {
  const play = started();
  takeAll(play, [appended(OURS), { ...configured(three), former: [...former] }]);
  return play;
};
/** The time after which every voter has had its turn to campaign. */
const LAST_MS = (three.length + 1) * timing.placeSpacingMs;

test('a removed voter campaigns after all other voters, and does not count its own vote (thesis 4.2.2)', () => {
  const play = without([...three, voter('b')]);
  takeAll(play, [LAST_MS - 1]);
  expect(play.value).toEqual(LEADERLESS);
  takeAll(play, [1, lean('c', 3)]);
  expect(play.value).toBe('prospective');
  takeAll(play, [lean('d', 3), written(1), vote('c', 3)]);
  expect(play.value).toEqual({ candidate: 'asking' });
  takeAll(play, [vote('d', 3)]);
  expect(play.value).toBe('leader');
});

test('a removed voter does not campaign once the change is committed, or if its store has changed', () => {
  for (const former of [[], [...three, { node: 'b', store: 'lost' }]]) {
    const play = without(former);
    takeAll(play, [10 * LAST_MS]);
    expect(play.value).toEqual(LEADERLESS);
  }
});
