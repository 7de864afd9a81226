/**
 * Test generator inputs for member admission (`enrolment`): replicated states in which this node's
 * member record is current, outdated or missing.
 */
import type { EventDomain } from '../event-domain.ts';
import {
  admit,
  committedEvent,
  member,
  restoredEvent,
  self,
  soleIntersection,
} from './shared-values.ts';

const retired = [{ node: self.id, store: self.store }];

export const enrolment: EventDomain = {
  starts: {
    'a node': { ...self, intersection: soleIntersection, links: [] },
    'a restarted node': { ...self, intersection: soleIntersection, links: [], pendingIndex: 2 },
    'a board that waits': {
      ...self,
      intersection: soleIntersection,
      links: [],
      status: 'awaitingDistrict',
    },
    'an observer': { ...self, intersection: null, links: [], isObserver: true },
  },
  leaves: ['replica.committed', 'replica.restored'],
  values: {
    'replica.answered ticket': [1, 2, 0],
    'replica.answered index': [undefined, 1],
    'lamps.ready canOverride': [undefined, false],
  },
  events: [
    restoredEvent(),
    restoredEvent({ members: [member('b', soleIntersection)] }),
    restoredEvent({ members: [member('b')] }),
    committedEvent(admit('b', soleIntersection)),
    committedEvent(admit('b')),
    committedEvent(admit('a')),
    restoredEvent({ retired }),
    restoredEvent({}, 2),
    restoredEvent({ retired }, 2),
    { ...committedEvent(admit('a')), state: { voters: [], members: [], retired } },
    committedEvent({ kind: 'district.dismiss', node: 'b' }),
    {
      type: 'replica.answered',
      owner: 'enrolment',
      ticket: 1,
      problems: ['no'],
      transient: false,
    },
    {
      type: 'replica.answered',
      owner: 'enrolment',
      ticket: 1,
      index: 1,
      problems: [],
      transient: false,
    },
  ],
};
