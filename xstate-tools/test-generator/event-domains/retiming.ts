/** Test generator inputs for `retiming`: a member with a plan and measured flows, as leader and as follower. */
import { createScope } from '../../../machines/district/commands/adjustments.ts';
import { NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import type { EventDomain } from '../event-domain.ts';
import { committedEvent, member, plan, restoredEvent, soleIntersection } from './shared-values.ts';

const members = [{ ...member('b', soleIntersection), features: [...NODE_FEATURES] }];
const selected = { ...plan, id: 'plan.t1.1' };
const flows = [{ group: 'p', perHour: 900, used: 0.3 }];
const adjustment = {
  ...createScope(selected, ['x']),
  timings: [{ id: 'x', offsetS: 5 }],
  reason: 'delay' as const,
  predicted: { fromS: 12, toS: 10 },
  measured: { waitS: 9, perHour: 900 },
};

export const retiming: EventDomain = {
  contextsMax: 8,
  starts: { 'a node': { id: 'b' } },
  leaves: ['replica.committed', 'replica.restored', 'search.found', 'arrivals.counted'],
  values: {
    'election.elected leader': ['b', 'a'],
    'arrivals.tell from': ['b', 'a'],
    'arrivals.tell intersection': ['x'],
    'arrivals.tell flows': [flows],
  },
  events: [
    { type: 'arrivals.counted', intersection: 'x', flows },
    { type: 'search.found', adjustments: [adjustment] },
    committedEvent({ kind: 'plan.adjust', ...adjustment }, 3, 0),
    restoredEvent({ members, plan: selected }),
  ],
};
