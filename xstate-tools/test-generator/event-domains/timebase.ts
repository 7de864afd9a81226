/** Test generator inputs for `timebase`: a leader's time, and clocks that are right, wrong or unset. */
import type { EventDomain } from '../event-domain.ts';
import {
  admit,
  committedEvent,
  member,
  messageFrom,
  plan,
  receive,
  restoredEvent,
  state,
  timing,
  wait,
} from './shared-values.ts';

const HOUR_MS = 3_600_000;
const right = { aheadMs: 8 * HOUR_MS, zoneMs: HOUR_MS };
const wrong = { ...right, aheadMs: 9 * HOUR_MS };
const synced = { type: 'timekeeper.synced', offsetMs: 500, boundMs: 5, term: 1, isOwn: false };
const following = { ...synced, local: right, isConfirmed: true };
const leading = { ...synced, isOwn: true };
const sampled = { type: 'clock.sampled', host: right };
const joined = { type: 'membership.joined', peer: 'a' };
const asked = messageFrom('a', { type: 'timekeeper.ask', sentMs: 0, host: wrong });
const events = [
  following,
  synced,
  leading,
  sampled,
  { type: 'clock.sampled' },
  { type: 'clock.sampled', host: wrong, district: wrong },
  { ...sampled, zoneChange: { fromMs: HOUR_MS, toMs: 2 * HOUR_MS } },
  joined,
  asked,
  { ...asked, local: right },
  committedEvent({ kind: 'plan.adopt', plan: { ...plan, id: 'corridor:main' } }),
  committedEvent(admit('a')),
  restoredEvent({ members: [member('a')] }),
];

export const timebase: EventDomain = {
  starts: { 'a node': { timing, followsPlan: true, state } },
  contextsMax: 4,
  leaves: events.map(({ type }) => type),
  values: { 'clock.due id': ['timebase:sample'], 'clock.jumped byMs': [5_000] },
  events,
  openings: [
    [
      receive({ type: 'election.elected', leader: 'a', term: 1 }),
      receive(following),
      { type: 'stall', ms: 20_000 },
      receive(sampled),
    ],
    [receive(joined), receive(leading), receive(sampled), receive(asked)],
    [wait, receive(sampled)],
  ],
};
