// Publishes malformed and forged messages on every subject of the given districts.
// Usage: lie-to-city.mjs URL DISTRICT…
import { connect } from '@nats-io/transport-node';

const ROUNDS = 500;
const [, , servers, ...districts] = process.argv;
const connection = await connect({ servers });
const forged = (district) => ({
  ...{ district, gateway: 'liar', atMs: Date.now() + 1e9, leader: 'nobody', term: 1e15 },
  ...{ commit: 1e15, nodes: 0, present: 0, intersections: 0, orders: 0, alarms: [] },
  ...{ unserved: [], latched: [], flashing: ['x1'], dark: ['x1'], preempted: [], alarmCount: 0 },
  command: { kind: 'order.give', intersection: 'x1', order: 'dark' },
});
for (let round = 0; round < ROUNDS; round += 1) {
  for (const district of districts) {
    for (const topic of ['summary', 'map', 'ask', 'order', 'corridor', 'platoon', 'event.liar']) {
      const text = round % 2 === 0 ? JSON.stringify(forged(district)) : `{"${'['.repeat(round)}`;
      connection.publish(`greenwave.${district}.${topic}`, text);
    }
  }
  if (round % 20 === 0) await connection.flush();
}
await connection.drain();
