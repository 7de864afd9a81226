/** Test generator inputs for `primary` and `sender`: batches that are new, processed or forgotten. */
import { EMPTY_LEDGER } from '../../../protocol/cluster/replicated-actor.ts';
import type { EventDomain } from '../event-domain.ts';

const batch = { session: 's', first: 1, since: 0, events: ['{"type":"add"}'] };
const receipt = { session: 's', through: 1, rejections: [] };
const ledgers = [
  EMPTY_LEDGER,
  { revision: 1, receipts: [{ ...receipt, revision: 1 }], horizon: 0 },
  { revision: 3, receipts: [], horizon: 1 },
];

export const primary: EventDomain = {
  starts: { 'a member': {} },
  leaves: ['leadership.began', 'batch.received', 'machine.ran', 'actor.committed'],
  events: [
    { type: 'leadership.began', term: 2 },
    { type: 'batch.received', batch },
    { type: 'batch.received', batch: { ...batch, first: 2, since: 1 } },
    { type: 'machine.ran', result: { text: '{}', receipts: [receipt] } },
    ...ledgers.map((ledger) => ({ type: 'actor.committed', ledger, term: 2 })),
    { type: 'actor.committed', ledger: EMPTY_LEDGER, term: 1 },
  ],
};

export const sender: EventDomain = {
  starts: { 'a member': { session: 's' } },
  leaves: ['leader.changed', 'actor.committed', 'events.queued'],
  events: [
    { type: 'leader.changed', leader: 'a' },
    { type: 'leader.changed', leader: null },
    { type: 'events.queued', events: batch.events },
    ...ledgers.map((ledger) => ({ type: 'actor.committed', ledger })),
  ],
};
