/**
 * Tests that a node removed by the latest voter change can still campaign until that change is
 * known to be committed.
 */
import { expect, test } from 'vitest';
import type { Voter } from '../../../../protocol/cluster/log-commands.ts';
import { runSteps } from '../../table.ts';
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
} from './election-fixtures.ts';

const three = ['a', 'c', 'd'].map(voter);
/** Starts node b with a voter set that excludes it. `former` is the voter set before the change. */
const startRemovedVoter = (former: readonly Voter[]) => {
  const runner = started();
  runSteps(runner, [appended(OURS), { ...configured(three), former: [...former] }]);
  return runner;
};
/** The time after which every voter has had its turn to campaign. */
const LAST_MS = (three.length + 1) * timing.placeSpacingMs;

test('a removed voter campaigns after all other voters, and does not count its own vote (thesis 4.2.2)', () => {
  const runner = startRemovedVoter([...three, voter('b')]);
  runSteps(runner, [LAST_MS - 1]);
  expect(runner.value).toEqual(LEADERLESS);
  runSteps(runner, [1, lean('c', 3)]);
  expect(runner.value).toBe('prospective');
  runSteps(runner, [lean('d', 3), written(1), vote('c', 3)]);
  expect(runner.value).toEqual({ candidate: 'asking' });
  runSteps(runner, [vote('d', 3)]);
  expect(runner.value).toBe('leader');
});

test('a removed voter does not campaign once the change is committed, or if its store has changed', () => {
  for (const former of [[], [...three, { node: 'b', store: 'lost' }]]) {
    const runner = startRemovedVoter(former);
    runSteps(runner, [10 * LAST_MS]);
    expect(runner.value).toEqual(LEADERLESS);
  }
});
