/**
 * Event domain of member admission (`enrolment`): replicated states in which this node's member
 * record is current, outdated or missing.
 */
import type { EventDomain } from '../event-domain.ts';
import { admit, committed, member, restored, self, soleIntersection } from './shared-values.ts';

export const enrolment: EventDomain = {
  starts: {
    'a node': { ...self, intersection: soleIntersection, links: [] },
    'an observer': { ...self, intersection: null, links: [], isObserver: true },
  },
  leaves: ['replica.committed', 'replica.restored'],
  values: {
    'replica.answered ticket': [1, 2, 0],
    'replica.answered index': [undefined, 1],
  },
  events: [
    restored(),
    restored({ members: [member('b', soleIntersection)] }),
    restored({ members: [member('b')] }),
    committed(admit('b', soleIntersection)),
    committed(admit('b')),
    committed(admit('a')),
    committed({ kind: 'district.dismiss', node: 'b' }),
    {
      type: 'replica.answered',
      owner: 'enrolment',
      ticket: 1,
      problems: ['no'],
      transient: false,
    },
  ],
};
