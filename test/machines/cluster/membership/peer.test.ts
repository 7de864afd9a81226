/** Tests how the detector steps a peer's statechart. The rules are in `detector.test.ts`. */
import { expect, test } from 'vitest';
import { initialTransition } from 'xstate';
import { createPeerRecord } from '../../../../machines/cluster/membership/monitor-assignment.ts';
import {
  peerMachine,
  stateValueOf,
  stepPeer,
} from '../../../../machines/cluster/membership/peer.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import { typesOf } from '../../machine-runner.ts';

const timing = lan();
const healthy = createPeerRecord(0, { incarnation: 1, expectedIntervalMs: 320, purpose: 'duty' });
const stepSilent = (silenceMs: number, deviationMs: number) =>
  stepPeer({ timing, peers: { a: healthy } }, 'a', {
    type: 'peer.silent',
    silenceMs,
    intervals: { meanMs: 620, deviationMs },
    relays: ['c'],
  });

test('a new record has the initial state, in which the fast path for responses skips no transition', () => {
  const context = { peer: 'a', timing, isDoubted: false };
  const [initial] = initialTransition(peerMachine, context);
  expect(initial.value).toEqual(stateValueOf(healthy));
  expect(initial.can({ type: 'peer.responded' })).toBe(false);
});

test('a check after all deadlines takes every step of the escalation, in order', () => {
  const { record, outputs } = stepSilent(timing.heartbeatTimeoutMs, 40);
  expect(typesOf(outputs)).toEqual([
    'detector.suspected',
    'detector.probe',
    'detector.ask',
    'detector.failed',
  ]);
  expect(record).toBeUndefined();
});

test('a peer with irregular heartbeats is probed before it is suspected', () => {
  const { record, outputs } = stepSilent(timing.heartbeatTimeoutMs / 2, 1_000);
  expect(typesOf(outputs)).toEqual(['detector.probe']);
  expect(record).toEqual({ ...healthy, status: 'trusted', probe: 'direct' });
});
