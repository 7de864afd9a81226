/**
 * Test generator inputs for the coordination planner: districts with and without intersections to
 * coordinate, at different times of day.
 */
import { markPlanReleased } from '../../../machines/district/commands/plan-ids.ts';
import type { EventDomain } from '../event-domain.ts';
import {
  admit,
  committedEvent,
  member,
  plan,
  receive,
  restoredEvent,
  self,
  soleIntersection,
  wait,
} from './shared-values.ts';

const morningPlan = { ...plan, id: 'morning', hours: { from: '07:00', to: '09:30' } };
const withLongerSplits = morningPlan.intersections.map(({ splits, ...intersection }) => ({
  ...intersection,
  splits: splits.map(({ stage, splitS }) => ({ stage, splitS: splitS + 5 })),
}));

export const coordination: EventDomain = {
  contextsMax: 16,
  starts: {
    'a node': {
      id: 'b',
      timing: self.timing,
      file: {
        plans: [
          plan,
          { ...morningPlan, cycleS: plan.cycleS + 15, intersections: withLongerSplits },
        ],
      },
    },
  },
  leaves: ['replica.committed', 'replica.restored'],
  values: {
    'election.elected leader': ['b', 'a'],
    'clock.told minute': [480, 720],
    'clock.due id': ['coordination:expiry'],
  },
  events: ({ term, state }) => [
    committedEvent({ kind: 'term.open', leader: 'b' }, 1, Number(term)),
    committedEvent({ kind: 'term.open', leader: 'b' }, 1, Number(term) + 1),
    committedEvent(admit('b', soleIntersection), 2, Number(term)),
    committedEvent({ kind: 'plan.adopt', plan }, 3, Number(term)),
    committedEvent({ kind: 'plan.adopt', plan: markPlanReleased(plan) }, 3, Number(term)),
    committedEvent({ kind: 'timetable.set' }, 3, Number(term)),
    committedEvent(
      { kind: 'plans.edit', settings: [{ kind: 'cycle', plan: 'old' }] },
      3,
      Number(term),
    ),
    ...((state as { members: readonly unknown[] }).members.length > 0
      ? [committedEvent({ kind: 'district.dismiss', node: 'b' }, 4, Number(term))]
      : []),
    restoredEvent({ members: [member('b', soleIntersection)] }),
  ],
  // Events that make the node the leader and get its signal plan adopted, and then let the plan run
  // for its minimum duration.
  openings: [
    [
      receive(committedEvent(admit('b', soleIntersection), 1, 1)),
      receive({ type: 'election.elected', leader: 'b', term: 1 }),
      receive(committedEvent({ kind: 'term.open', leader: 'b' }, 2, 1)),
      receive(committedEvent({ kind: 'plan.adopt', plan: { ...plan, id: 'plan.t1.1' } }, 3, 1)),
      wait,
    ],
  ],
};
