/** Test generator inputs for `peer`: silences at each deadline, and just before it. */
import {
  directProbeDelayMs,
  failureDelayMs,
  indirectProbeDelayMs,
} from '../../../machines/cluster/membership/suspicion.ts';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { EventDomain } from '../event-domain.ts';

const timing = lan();
const silent = (silenceMs: number, deviationMs: number) => ({
  type: 'peer.silent',
  silenceMs,
  intervals: { meanMs: 600, deviationMs },
  relays: ['c'],
});
const reportedDead = (silenceMs: number) => ({
  type: 'peer.reportedDead',
  silenceMs,
  reason: 'a reason',
});
const deadlinesMs = [directProbeDelayMs, indirectProbeDelayMs, failureDelayMs].map((delayOf) =>
  delayOf(timing),
);

export const peer: EventDomain = {
  starts: {
    'an assigned peer': { peer: 'a', timing, isDoubted: false },
    'a doubted peer': { peer: 'a', timing, isDoubted: true },
  },
  leaves: ['peer.responded', 'peer.silent', 'peer.refused', 'peer.reportedDead'],
  events: [
    { type: 'peer.responded' },
    { type: 'peer.refused', phi: 0 },
    silent(1_000, 40),
    // With such irregular heartbeats, φ stays below the threshold.
    ...deadlinesMs.flatMap((ms) => [silent(ms - 1, 1_000), silent(ms, 1_000)]),
    reportedDead(directProbeDelayMs(timing)),
    reportedDead(directProbeDelayMs(timing) + 1),
  ],
};
