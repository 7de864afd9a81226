/**
 * Test generator inputs for the node's supervisor: a failing machine or effect, a reported failure,
 * and shutdown.
 */
import { discoveryDefault, lan } from '../../../protocol/cluster/timing.ts';
import type { EventDomain } from '../event-domain.ts';
import { soleIntersection, timing } from './shared-values.ts';

export const node: EventDomain = {
  starts: {
    'a node': {
      id: 'b',
      incarnation: 1,
      outbids: 0,
      store: 'sb',
      district: 'd',
      contract: { timing: lan(), discovery: discoveryDefault },
      filed: timing,
      versions: [1, 1],
      expect: 3,
      isObserver: false,
      intersection: soleIntersection,
      links: [],
      planFile: {},
      stored: {
        group: null,
        ballot: null,
        settled: null,
        contract: null,
        vote: { term: 0, votedFor: null },
        log: { base: null, first: 1, entries: [] },
      },
    },
  },
  leaves: ['node.failed', 'node.stop'],
  events: [
    { type: 'node.failed', reason: 'a reason' },
    { type: 'node.stop' },
    { type: 'xstate.error.actor.wire', error: 'a reason' },
  ],
};
