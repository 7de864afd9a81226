/** Test generator inputs for `timetable`: a leader that leaves and returns around a plan's hours. */
import type { EventDomain } from '../event-domain.ts';
import {
  committedEvent,
  member,
  plan,
  receive,
  restoredEvent,
  sharedIntersection,
  soleIntersection,
  state,
  wait,
} from './shared-values.ts';

const morning = {
  ...plan,
  id: 'morning',
  intersections: plan.intersections.map((one) => ({ ...one, offsetS: 10 })),
  hours: { from: '07:00', to: '09:30' },
};
const stored = {
  members: [member('b', soleIntersection)],
  plan: { ...plan, id: 'plan.t1.1' },
};
const node = {
  id: 'b',
  intersection: soleIntersection,
  file: { plans: [plan, morning] },
  state: { ...state, ...stored },
};
const carried = { type: 'timebase.changed', source: 'carried', local: { aheadMs: 0, zoneMs: 0 } };
const led = { ...carried, source: 'leader' };
const events = [
  carried,
  led,
  { type: 'timebase.changed', source: 'host' },
  committedEvent({ kind: 'plan.adopt', plan }),
  restoredEvent(stored),
];
const choosing = [receive(carried), wait, receive({ type: 'clock.told', minute: 480 })];

export const timetable: EventDomain = {
  starts: {
    'a node': node,
    'a node without a log': { ...node, state },
    'a node of a shared intersection': { ...node, intersection: sharedIntersection },
  },
  leaves: events.map(({ type }) => type),
  values: { 'clock.told minute': [480, 720], 'clock.due id': ['timetable:repeat'] },
  events,
  openings: [choosing, [...choosing, receive(led), wait]],
};
