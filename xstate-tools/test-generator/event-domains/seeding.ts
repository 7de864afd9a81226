/** Test generator inputs for `seeding`: a member whose file has plans, as leader and as follower. */
import { digestPlans } from '../../../protocol/district/log/agreed-plans.ts';
import { NODE_FEATURES } from '../../../protocol/district/log/features.ts';
import type { EventDomain } from '../event-domain.ts';
import { committedEvent, member, plan, restoredEvent, soleIntersection } from './shared-values.ts';

const file = { plans: [plan] };
const members = [{ ...member('b', soleIntersection), features: [...NODE_FEATURES] }];
const planSet = { settings: [], files: [], digest: digestPlans(file) };

export const seeding: EventDomain = {
  starts: { 'a node': { id: 'b', file } },
  leaves: ['replica.committed', 'replica.restored', 'election.elected'],
  events: [
    { type: 'election.elected', leader: 'a', term: 0 },
    { type: 'election.elected', leader: 'b', term: 0 },
    committedEvent({ kind: 'term.open', leader: 'b' }, 1, 0),
    restoredEvent({ members }),
    restoredEvent({ members, planSet }),
  ],
};
