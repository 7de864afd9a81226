/**
 * Runs every model of `greenwave check` to its end, within its full bounds. The tests come from the
 * command's own list, so a new model needs no entry here.
 */
import { expect, test } from 'vitest';
import { processClock } from '../../runtime/process-clock.ts';
import { checkedModels, isTimingModel } from '../../simulation/checked-models.ts';
import { isVerified } from '../../simulation/model-checker/run-model.ts';
import { runTimingModel, type TimingModel } from '../../simulation/timing-check/timing-model.ts';
import { expectExhausted, INCIDENTS_RATE_MIN } from './model-checker/expect-exhausted.ts';

/** What a model proves. The others are named by their titles. */
const CLAIMS: Readonly<Record<string, string>> = {
  elections:
    'there is at most one leader per term in every state with three nodes and two new terms',
  'election-of-five': 'there is at most one leader per term in every state with five nodes',
  replica: 'committed entries are preserved and logs match in every state of one leader change',
  voters:
    'a leader elected by the old voters never overwrites an entry committed by the new voters',
  'voters-added':
    'a leader whose voters include a former learner never overwrites a committed entry',
  genesis: 'a district never bootstraps two clusters while it expects the same nodes',
  incidents:
    'after two incidents and four more steps, every cluster believes what its commands say',
  rights: 'conflicting groups are never lit together during a leader change',
  'rights-restarted':
    'conflicting groups are never lit together, whichever node crashes and restarts',
  'rights-called':
    'conflicting groups are never lit together, even after a node releases a right-of-way lease and restarts',
  'rights-turned':
    'a protected turn ends its green before the traffic that it must yield to gets green',
  'rights-intergreen': 'a green waits for the intergreen of another cabinet’s green',
  'rights-ordered': 'no cabinet flashes during an override while another cabinet shows green',
  'rights-resumed':
    'no cabinet flashes while another shows green, even if a node learns late that the override has ended',
};

const expectVerified = (model: TimingModel): void => {
  const result = runTimingModel(model, { clock: processClock }, () => {});
  expect(result.diagram).toBeUndefined();
  expect(isVerified(result), JSON.stringify(result.sometimes)).toBe(true);
};

test.each(checkedModels.map((model) => [model.name, CLAIMS[model.name] ?? model.title, model]))(
  '%s: %s',
  (name, _claim, model) => {
    if (isTimingModel(model)) expectVerified(model);
    else expectExhausted(model, name === 'incidents' ? INCIDENTS_RATE_MIN : undefined);
  },
);
