/**
 * Runs the models of `greenwave check` to their end. At full size, the tests come from the command's
 * own list, so a new model needs no entry here.
 */
import { describe, expect, test } from 'vitest';
import { processClock } from '../../runtime/process-clock.ts';
import { checkedModels, isTimingModel } from '../../simulation/checked-models.ts';
import { explore } from '../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../simulation/model-checker/cluster-state-space.ts';
import type { Model } from '../../simulation/model-checker/model.ts';
import { isVerified } from '../../simulation/model-checker/run-model.ts';
import { runTimingModel, type TimingModel } from '../../simulation/timing-check/timing-model.ts';
import { sized } from '../size.ts';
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

const reliable = { drops: 0, duplicates: 0 };

/**
 * The small size of the large models. These bounds still reach every situation that a model is
 * about. The other models have test files of their own.
 */
const SMALL_BOUNDS: Readonly<Record<string, Partial<Model['bounds']>>> = {
  elections: reliable,
  'election-of-five': reliable,
  genesis: { duplicates: 0 },
  replica: reliable,
  voters: reliable,
  'voters-added': { duplicates: 0 },
  rights: reliable,
  'rights-restarted': reliable,
  'rights-called': {},
  'rights-turned': reliable,
  'rights-intergreen': {},
  'rights-ordered': { ticks: 4 },
  'rights-resumed': { stalls: 1 },
};

const expectSafeWithin = (model: Model, bounds: Partial<Model['bounds']>): void => {
  const space = new StateSpace({ ...model, bounds: { ...model.bounds, ...bounds } });
  const { wrong, verdict } = explore(space);
  expect({ wrong, verdict }).toEqual({ wrong: undefined, verdict: 'exhausted' });
  expect([...space.reached].sort()).toEqual(Object.keys(model.sometimes).sort());
};

const expectVerified = (model: TimingModel): void => {
  const result = runTimingModel(model, { clock: processClock }, () => {});
  expect(result.diagram).toBeUndefined();
  expect(isVerified(result), JSON.stringify(result.sometimes)).toBe(true);
};

const models = checkedModels.filter(({ name }) => sized(name in SMALL_BOUNDS, true));

describe.shuffle('a model', () => {
  test.each(models.map((model) => [model.name, CLAIMS[model.name] ?? model.title, model]))(
    '%s: %s',
    (name, _claim, model) => {
      const bounds = sized(SMALL_BOUNDS[name], undefined);
      if (isTimingModel(model)) expectVerified(model);
      else if (bounds) expectSafeWithin(model, bounds);
      else expectExhausted(model, name === 'incidents' ? INCIDENTS_RATE_MIN : undefined);
    },
  );
});
