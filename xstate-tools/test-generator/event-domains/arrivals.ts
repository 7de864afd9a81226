/**
 * Test generator inputs for the traffic estimator (`arrivals`): sensor readings, sensor timeouts
 * and leader changes.
 */
import type { EventDomain } from '../event-domain.ts';
import { receive, soleIntersection, stall } from './shared-values.ts';

const vehicle = {
  kind: 'vehicle',
  vehicle: 'v',
  lane: 'l',
  group: 'q',
  distanceM: 20,
  speedMps: 0,
};

const sensorReading = receive({
  type: 'sensors.read',
  sensing: 'vehicles',
  stepS: 1,
  readings: [],
});
const electLeader = (leader: string) => receive({ type: 'election.elected', leader, term: 1 });
const MINUTE_MS = 60_000;

export const arrivals: EventDomain = {
  starts: {
    'a node': { id: 'b', intersection: soleIntersection },
    'a node without lamps': { id: 'b', intersection: null },
  },
  values: {
    'election.elected leader': ['b', 'a'],
    'lamps.shown lamps': [
      { p: 'green', q: 'red' },
      { p: 'red', q: 'red' },
    ],
    'orders.changed orders': [
      [],
      [{ intersection: 'x', order: 'sensor', of: 'l', on: true, untilMs: 1 }],
    ],
    'sensors.read sensing': ['vehicles'],
    'sensors.read stepS': [1],
    'sensors.read readings': [
      [],
      [{ ...vehicle, place: 'approach' }],
      [{ ...vehicle, place: 'inside' }],
    ],
  },
  // After one minute the machine reports its traffic flows. A leader emits them as a local event,
  // and a follower sends them to the leader.
  openings: ['b', 'a'].map((leader) => [
    electLeader(leader),
    sensorReading,
    stall(MINUTE_MS),
    sensorReading,
  ]),
};
