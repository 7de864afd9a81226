/** `greenwave check`: its text, and the conditions under which a model is verified. */

import { expect, test } from 'vitest';
import { checkCommand } from '../../../cli/commands/check.ts';
import { resultText, titleText } from '../../../cli/output/model-text.ts';
import { processClock } from '../../../runtime/process-clock.ts';
import type { Model } from '../../../simulation/model-checker/model.ts';
import { electionModel } from '../../../simulation/model-checker/models/election.ts';
import { isVerified, runModel } from '../../../simulation/model-checker/run-model.ts';

const election = electionModel({
  name: 'election',
  title: 'three nodes, one new term',
  nodes: ['a', 'b', 'c'],
  termMax: 2,
  bounds: {
    crashes: 0,
    drops: 0,
    duplicates: 0,
    timeouts: 1,
    beats: 0,
    requests: 0,
    letters: 2,
  },
});
const small: Model = {
  ...election,
  sometimes: { 'a claim is made': election.sometimes['a claim is made'] ?? (() => false) },
};
const run = (model: Model, options = {}) =>
  runModel(model, { ...options, clock: processClock }, () => {});

test('a model is verified if it is exhausted and every required condition occurred, and its figures are shown', () => {
  const checked = run(small);
  expect(isVerified(checked)).toBe(true);
  expect(titleText(checked)).toContain('0 crashes, 0 drops, 0 duplicates, 1 timeouts');
  expect(resultText(checked)).toMatch(
    /exhausted: [\d,]+ states, [\d,]+ transitions, depth \d+, in [\d.]+ CPU-seconds \([\d,]+ states a CPU-second\)/,
  );
  expect(resultText(checked)).toContain('sometimes a claim is made');
});

test('a model in which a required condition never occurs is not verified', () => {
  const checked = run({ ...small, sometimes: { 'pigs fly': () => false } });
  expect(checked.verdict).toBe('exhausted');
  expect(isVerified(checked)).toBe(false);
  expect(resultText(checked)).toContain('never: pigs fly');
});

test('a model with more states than allowed is not verified', () => {
  const checked = run(small, { statesMax: 3 });
  expect(checked.verdict).toBe('capped');
  expect(isVerified(checked)).toBe(false);
});

test('a model whose size differs from the recorded one is reported', () => {
  const before = { states: 7, transitions: 8, depth: 9 };
  expect(resultText(run({ ...small, counts: before }))).toContain('it had 7 states and 8 trans');
  expect(resultText(run(small))).not.toContain('it had');
});

test('a counterexample is drawn', () => {
  const checked = run({
    ...small,
    stepProperties: [({ events }) => (events.length > 0 ? 'somebody hears something' : undefined)],
  });
  expect(checked.verdict).toBe('violated');
  expect(isVerified(checked)).toBe(false);
  expect(resultText(checked)).toContain('wrong: somebody hears something');
  expect(resultText(checked)).toContain('a timeout place');
});

test('an unknown model is rejected with a list of the known ones', async () => {
  const args = ['nothing-of-the-kind'];
  await expect(checkCommand.parseAsync(args, { from: 'user' })).rejects.toThrow(
    /no model nothing-of-the-kind; there are .*election/,
  );
});
