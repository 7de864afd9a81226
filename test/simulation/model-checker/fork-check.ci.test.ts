/**
 * A follower checks its leader for a fork only after some seconds. The clock of an untimed model
 * stands still, so the model reaches that check only because it treats the wait as elapsed.
 */
import { expect, test } from 'vitest';
import { explore } from '../../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../../simulation/model-checker/cluster-state-space.ts';
import { replicaOf } from '../../../simulation/model-checker/models/protocol-rules.ts';
import { replicaModel } from '../../../simulation/model-checker/models/replica.ts';
import type { Transition } from '../../../simulation/model-checker/node-model.ts';

const FORK_CHECK = 'a follower that lacks no entry requests the last entry of its leader';

const checksForFork = ({ before, stimulus, envelopes }: Transition): boolean => {
  if (stimulus.kind !== 'receive') return false;
  const { message } = stimulus.envelope;
  const replica = replicaOf(before);
  if (message.type !== 'detector.beat' || replica?.awaited?.term !== message.term) return false;
  return (
    replica.matched >= message.index &&
    envelopes.some((sent) => sent.message.type === 'replica.nack')
  );
};

test('the model of replication reaches the check for a forked leader, which violates no property', () => {
  const model = replicaModel({
    name: 'fork-check',
    title: 'three nodes, one leader change, a repeated heartbeat',
    nodes: ['a', 'b', 'c'],
    termMax: 2,
    entriesMax: 2,
    writesMax: 2,
    candidates: ['b'],
    bounds: { crashes: 1, drops: 0, duplicates: 1, timeouts: 2, beats: 0, requests: 0, letters: 5 },
  });
  const space = new StateSpace({ ...model, sometimes: { [FORK_CHECK]: checksForFork } });
  const { wrong, verdict } = explore(space);
  expect({ wrong, verdict }).toEqual({ wrong: undefined, verdict: 'exhausted' });
  expect([...space.reached]).toEqual([FORK_CHECK]);
});
