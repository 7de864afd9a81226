/**
 * Tests the output of `greenwave check`, and the conditions under which a model counts as verified.
 */

import { expect, test } from 'vitest';
import { checkCommand } from '../../../cli/commands/check.ts';
import {
  formatCheckSummary,
  formatModelResult,
  formatModelTitle,
} from '../../../cli/output/model-text.ts';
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
  sometimes: {
    'a vote request is sent': election.sometimes['a vote request is sent'] ?? (() => false),
  },
};
const run = (model: Model, options = {}) =>
  runModel(model, { ...options, clock: processClock }, () => {});

test('a model is verified if the search is exhaustive and reaches every required condition, and its statistics are printed', () => {
  const checked = run(small);
  expect(isVerified(checked)).toBe(true);
  expect(formatModelTitle(checked)).toContain('0 crashes, 0 drops, 0 duplicates, 1 timeouts');
  expect(formatModelResult(checked)).toMatch(
    /exhausted: [\d,]+ states, [\d,]+ transitions, depth \d+, in [\d.]+ CPU-seconds \([\d,]+ states per CPU-second\)/,
  );
  expect(formatModelResult(checked)).toContain('  reached: a vote request is sent');
});

test('a model is not verified if a required condition is never reached', () => {
  const checked = run({ ...small, sometimes: { 'pigs fly': () => false } });
  expect(checked.verdict).toBe('exhausted');
  expect(isVerified(checked)).toBe(false);
  expect(formatModelResult(checked)).toContain('never reached: pigs fly');
});

test('a model is not verified if it exceeds the state limit', () => {
  const checked = run(small, { statesMax: 3 });
  expect(checked.verdict).toBe('capped');
  expect(isVerified(checked)).toBe(false);
});

test('a state count that differs from the recorded count is reported', () => {
  const before = { states: 7, transitions: 8, depth: 9 };
  expect(formatModelResult(run({ ...small, counts: before }))).toContain(
    'expected 7 states and 8 trans',
  );
  expect(formatModelResult(run(small))).not.toContain('expected');
});

test('a counterexample is printed as a diagram', () => {
  const checked = run({
    ...small,
    stepProperties: [({ events }) => (events.length > 0 ? 'an event was emitted' : undefined)],
  });
  expect(checked.verdict).toBe('violated');
  expect(isVerified(checked)).toBe(false);
  expect(formatModelResult(checked)).toContain('violation: an event was emitted');
  expect(formatModelResult(checked)).toContain('a timeout place');
  expect(formatModelResult(checked)).toContain('T: a timer fires');
});

test('the summary tells a model that reached the state limit from one that failed', () => {
  const summary = formatCheckSummary({ models: 3, states: 9, failed: ['a', 'b'] }, ['a']);
  expect(summary).toContain(
    '1 of 3 models not verified (state limit reached, no violation found): a',
  );
  expect(summary).toContain('1 of 3 models failed: b');
});

test('an unknown model is rejected with a list of the available models', async () => {
  const args = ['nothing-of-the-kind'];
  await expect(checkCommand.parseAsync(args, { from: 'user' })).rejects.toThrow(
    /unknown model nothing-of-the-kind; available models: .*election/,
  );
});
