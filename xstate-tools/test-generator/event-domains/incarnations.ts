/** Test generator inputs for `incarnations`: each cause of a restart, and a store that relapses. */
import type { EventDomain } from '../event-domain.ts';

const WAIT = { type: 'wait' } as const;
const FAILURE = { type: 'store.failed' };
const REPAIR = [FAILURE, WAIT, { type: 'repair.succeeded' }, { type: 'restart.succeeded' }];

export const incarnations: EventDomain = {
  starts: { 'a process': {} },
  leaves: ['restart.requested'],
  events: [
    { type: 'restart.requested', cause: { isRedescribed: true } },
    { type: 'restart.requested', cause: { group: 'g' } },
    { type: 'restart.requested', cause: { supersededBy: 7 }, outbids: 1 },
  ],
  cases: [
    [...REPAIR, FAILURE],
    // The eighth relapse reaches the longest wait.
    [...Array.from({ length: 8 }, () => REPAIR).flat(), FAILURE],
  ],
};
