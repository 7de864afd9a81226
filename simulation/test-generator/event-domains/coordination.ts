/**
 * Event domain of the coordination planner: districts with and without intersections to coordinate,
 * at different times of day.
 */
import { releasedPlan } from '../../../machines/coordination/plan-selection.ts';
import type { EventDomain } from '../event-domain.ts';
import {
  admit,
  committed,
  hear,
  member,
  plan,
  restored,
  self,
  soleIntersection,
  wait,
} from './shared-values.ts';

const morning = { ...plan, id: 'morning', hours: { from: '07:00', to: '09:30' } };
const longer = morning.intersections.map(({ splits, ...one }) => ({
  ...one,
  splits: splits.map(({ stage, splitS }) => ({ stage, splitS: splitS + 5 })),
}));
const flows = [{ group: 'p', perHour: 900, used: 0.3 }];

export const coordination: EventDomain = {
  contextsMax: 16,
  starts: {
    'a node': {
      id: 'b',
      timing: self.timing,
      filed: [plan, { ...morning, cycleS: plan.cycleS + 15, intersections: longer }],
    },
  },
  leaves: ['replica.committed', 'replica.restored'],
  values: {
    'election.elected leader': ['b', 'a'],
    'clock.told minute': [480, 720],
    'arrivals.tell from': ['b', 'a'],
    'arrivals.tell intersection': ['x'],
    'arrivals.tell flows': [flows],
    'arrivals.counted intersection': ['x', 'y'],
    'arrivals.counted flows': [flows],
  },
  events: ({ term, state }) => [
    committed({ kind: 'term.open', leader: 'b' }, 1, Number(term)),
    committed({ kind: 'term.open', leader: 'b' }, 1, Number(term) + 1),
    committed(admit('b', soleIntersection), 2, Number(term)),
    committed({ kind: 'plan.adopt', plan }, 3, Number(term)),
    committed({ kind: 'plan.adopt', plan: releasedPlan(plan) }, 3, Number(term)),
    ...((state as { members: readonly unknown[] }).members.length > 0
      ? [committed({ kind: 'district.dismiss', node: 'b' }, 4, Number(term))]
      : []),
    restored({ members: [member('b', soleIntersection)] }),
  ],
  // Reaches a leader whose plan has been adopted and has been active for its minimum duration.
  openings: [
    [
      hear(committed(admit('b', soleIntersection), 1, 1)),
      hear({ type: 'election.elected', leader: 'b', term: 1 }),
      hear(committed({ kind: 'term.open', leader: 'b' }, 2, 1)),
      hear(committed({ kind: 'plan.adopt', plan: { ...plan, id: 'plan.t1.1' } }, 3, 1)),
      wait,
    ],
  ],
};
