/**
 * Two districts of real processes agree on a green-wave plan for a shared corridor through a real
 * NATS server.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { crossroad, crossroads } from '../crossroads.ts';
import { type RunningDistrict, startDistrict } from '../district.ts';
import { discoveryPort, Sandbox } from '../processes.ts';
import { hasNats, NatsServer } from './nats.ts';

const sandbox = new Sandbox();
const isAvailable = hasNats('cross-border corridor tests');
const districts: RunningDistrict[] = [];
let server: NatsServer;

const street = { lengthM: 300, speedMps: 14, fromGroups: ['EW'], toGroups: ['EW'] };
const borders = (district: string) => [
  { from: 'x1', to: 'x2', district, ...street },
  { from: 'x2', to: 'x1', district, ...street },
];
const east: DistrictFile = {
  ...crossroads(1, discoveryPort(24), 'east'),
  borders: borders('west'),
};
const west: DistrictFile = {
  ...crossroads(1, discoveryPort(25), 'west'),
  intersections: [crossroad(2)],
  borders: borders('east'),
};

beforeAll(async () => {
  if (!isAvailable) return;
  server = await NatsServer.open(sandbox);
  for (const district of [east, west]) districts.push(await startDistrict(sandbox, district));
}, 90_000);
afterAll(async () => {
  await server?.kill();
  await sandbox.clear();
});

test.skipIf(!isAvailable)(
  'both districts adopt the same plan within minutes after their gateways discover each other',
  async () => {
    const corridorArgs = ['--corridor', 'main', '--clock-bound', '20', '--no-logs'];
    const gateways = districts.map(({ file }) =>
      sandbox.start('city', file, '--nats', server.url, ...corridorArgs),
    );
    const committed = /plan (corridor:main\.\d+) committed as entry/;
    const plans = await Promise.all(
      gateways.map((one) =>
        one.until(`${committed}`, () => committed.exec(one.stdout)?.[1], 300_000),
      ),
    );
    expect(plans[0]).toBe(plans[1]);
    for (const { nodes } of districts) {
      for (const node of nodes.values()) {
        await node.fact(
          'replica.committed',
          ({ command }) => command.kind === 'plan.adopt' && command.plan.id === plans[0],
        );
      }
    }
    for (const one of gateways) one.signal('SIGTERM');
    for (const one of gateways) expect(await one.ended()).toBe(0);
  },
  400_000,
);
