/** The virtual controller as a process, and in a SUMO junction. */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { writeJunction, writeTraffic } from '../../formats/sumo/junction-scenario.ts';
import { VirtualController } from '../../gateways/ntcip/virtual-controller/controller.ts';
import { startSumoTraffic } from '../../gateways/ntcip/virtual-controller/sumo-traffic.ts';
import { readUtdfIntersection } from '../../gateways/ntcip/virtual-controller/utdf-database.ts';
import { externalData } from '../external-data.ts';
import { Sandbox } from './processes.ts';

const TEMPE = externalData('field/tempe/UTDF.csv');
const isMissing = (program: string) => spawnSync(program, ['-V']).error !== undefined;
const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

it.skipIf(isMissing('snmpset'))(
  'releases a hold after the backup time, and logs it (needs snmp)',
  async () => {
    const log = sandbox.path('log.csv');
    const user = ['--user', 'tester', '--password-file', sandbox.file('password', 'password1\r\n')];
    const controller = sandbox.start(
      'virtual-controller',
      '--port',
      '0',
      '--backup-time',
      '1',
      '--event-log',
      log,
      '--json',
      ...user,
    );
    const port = await controller.until(
      'the port',
      () => /"port":(\d+)/.exec(controller.stdout)?.[1],
    );
    const login = '-v3 -u tester -l authPriv -a SHA -A password1 -x AES -X password1 -t 20';
    spawnSync(
      'snmpset',
      `${login} 127.0.0.1:${port} 1.3.6.1.4.1.1206.4.2.1.1.5.1.4.1 i 2`.split(' '),
    );
    await controller.until('the release', () =>
      controller.stdout.includes('"code":42,"parameter":2'),
    );
    controller.signal('SIGTERM');
    expect(await controller.ended()).toBe(0);
    expect(readFileSync(log, 'utf8')).toMatch(
      /^TimeStamp,DeviceId,EventId,Parameter\n.*,1,41,2\n.*,1,42,2\n/s,
    );
  },
);

it('refuses an event log that exists, and keeps it', async () => {
  const log = sandbox.file('earlier.csv', 'earlier');
  const controller = sandbox.start('virtual-controller', '--port', '0', '--event-log', log);
  expect(await controller.ended()).toBe(2);
  expect(controller.stderr).toContain(`${log} exists, and its content would be lost`);
  expect(readFileSync(log, 'utf8')).toBe('earlier');
});

it.skipIf(isMissing('sumo') || !existsSync(TEMPE))(
  `serves every busy movement of a SUMO junction (needs sumo and ${TEMPE})`,
  async () => {
    const intersection = readUtdfIntersection(readFileSync(TEMPE, 'utf8'), '3');
    const controller = new VirtualController(intersection.database);
    const junction = writeJunction(intersection, sandbox.folder);
    const traffic = writeTraffic(junction, { seed: 1, durationS: 400, folder: sandbox.folder });
    const args = ['--tripinfo-output', sandbox.path('trips.xml')];
    const sumo = await startSumoTraffic(controller, {
      intersection,
      junction,
      traffic,
      seed: 1,
      stepS: 1,
      args,
    });
    while (controller.timeMs < 400_000) await sumo.step();
    await sumo.close();
    const trips = readFileSync(sandbox.path('trips.xml'), 'utf8');
    const busy = intersection.movements.filter(({ volumePerHour }) => volumePerHour >= 60);
    expect(busy.length).toBeGreaterThan(4);
    expect(busy.filter(({ column }) => !trips.includes(`<tripinfo id="${column}`))).toEqual([]);
  },
);
