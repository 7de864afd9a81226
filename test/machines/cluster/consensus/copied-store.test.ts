/** Tests that the vote of a copied store counts only in a unanimous election, until it catches up. */
import { expect, test } from 'vitest';
import { runStep, runSteps } from '../../table.ts';
import {
  appended,
  beat,
  CAMPAIGNING,
  claim,
  leaderless,
  lean,
  poll,
  timing,
  vote,
  written,
} from './election-fixtures.ts';

const fromCopy = <Grant>(grant: Grant) => ({ ...grant, isCopy: true });
const CAUGHT_UP = { type: 'election.caughtUp' };

test('a copy marks its pre-vote and its vote', () => {
  const runner = leaderless({ isCopy: true });
  const sent = [poll('a', 3), claim('a', 3), written(1)].flatMap((step) => runStep(runner, step));
  const messages = sent.flatMap((one) => (one.type === 'wire.send' ? one.message : []));
  expect(messages).toMatchObject([
    { type: 'election.lean', granted: true, isCopy: true },
    { type: 'election.vote', granted: true, isCopy: true },
  ]);
});

test('the grant of a copy counts only if all voters grant theirs', () => {
  const runner = leaderless();
  runSteps(runner, [timing.placeSpacingMs, fromCopy(lean('c', 3))]);
  expect(runner.value).toBe('prospective');
  runSteps(runner, [fromCopy(lean('a', 3)), written(1), fromCopy(vote('c', 3))]);
  expect(runner.value).toEqual({ candidate: 'asking' });
  runSteps(runner, [fromCopy(vote('a', 3))]);
  expect(runner.value).toBe('leader');
});

test('a voter counts again once its grant is no longer that of a copy', () => {
  const runner = leaderless();
  runSteps(runner, [timing.placeSpacingMs, fromCopy(lean('c', 3)), lean('a', 3)]);
  runSteps(runner, [written(1), vote('c', 3)]);
  expect(runner.value).toBe('leader');
});

test('a copy does not count its own vote, and has caught up once it leads', () => {
  const runner = leaderless({ isCopy: true });
  runSteps(runner, CAMPAIGNING);
  expect(runner.value).toBe('prospective');
  const emitted = runSteps(runner, [lean('a', 3), written(1), vote('a', 3), vote('c', 3)]);
  expect(emitted).toContainEqual(CAUGHT_UP);
});

test('a copy has caught up once it has the last entry of its leader, in that leader’s term', () => {
  const runner = leaderless({ isCopy: true });
  const leaderBeat = (index: number) => beat('a', 3, 'a', { index });
  const early = [leaderBeat(5), leaderBeat(5), appended([3, 6]), leaderBeat(7), beat('c', 3, 'a')];
  expect(early.flatMap((step) => runStep(runner, step))).not.toContainEqual(CAUGHT_UP);
  expect(runStep(runner, leaderBeat(6))).toEqual([CAUGHT_UP]);
  expect(runStep(runner, leaderBeat(6))).toEqual([]);
});
