/** Tests `greenwave inputs` with a real node and lamp driver, Mosquitto and pymodbus. */

import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import mqtt from 'mqtt';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  DEVICE_CHANNELS,
  listMissingServers,
  startBroker,
} from '../../../tools/bench/cabinet/input-devices.ts';
import {
  playEdges,
  readBusiestEdges,
  toPulses,
} from '../../../tools/bench/cabinet/recorded-pulses.ts';
import { externalData } from '../../external-data.ts';
import { isSkipped } from '../../network/prerequisites.ts';
import { linesOf, setUp, startDevices } from './input-setup.ts';

const RECORDING = externalData('field/hires/hires_test_data.parquet');

describe.skipIf(isSkipped('inputs from real servers', listMissingServers()))('inputs', () => {
  test.skipIf(isSkipped('recorded pulses', existsSync(RECORDING) ? [] : [RECORDING]))(
    'recorded pulses arrive through files, Modbus and MQTT',
    async () => {
      const { sandbox, startInputs } = setUp();
      const devices = Object.values(await startDevices(sandbox.folder));
      const recorded = await readBusiestEdges(RECORDING, {
        channels: DEVICE_CHANNELS,
        durationMs: 2000,
      });
      // At a quarter of the speed, so that a busy machine cannot hide a pulse or a gap.
      const edges = recorded.map((edge) => ({ ...edge, atMs: edge.atMs * 4 }));
      const channels = devices.flatMap(({ name, addressOf }) =>
        Array.from({ length: DEVICE_CHANNELS }, (_, k) => ({
          kind: 'loop',
          lane: `${name}${k}`,
          group: name,
          ...addressOf(k),
        })),
      );
      const sources = Object.assign({}, ...devices.map((device) => device.sources));
      const inputs = startInputs({ sources, channels }, '--dry-run');
      const count = (name: string, value: number) =>
        linesOf(inputs).filter((line) => line.channel.includes(name) && line.value === value)
          .length;
      for (const value of [1, 0]) {
        for (const device of devices) device.set(0, value === 1);
        await inputs.until('a first pulse', () =>
          devices.every(({ name }) => count(name, value) > 0),
        );
      }
      await playEdges(edges, (channel, isOn) => {
        for (const device of devices) device.set(channel, isOn);
      });
      const expected = toPulses(edges).filter(({ fromMs, untilMs }) => untilMs > fromMs).length;
      expect(expected).toBeGreaterThan(20);
      await inputs.until('every pulse', () =>
        devices.every(({ name }) => count(name, 0) > expected),
      );
      // No further pulse follows.
      await sleep(1000);
      expect(devices.map(({ name }) => count(name, 0) - 1)).toEqual([expected, expected, expected]);
    },
  );

  test('a password comes from its file, and a retained message is no press and no preemption', async () => {
    const { sandbox, start, startInputs } = setUp();
    const users = sandbox.path('users');
    execFileSync('mosquitto_passwd', ['-c', '-b', users, 'cabinet', 'secret word']);
    const broker = await startBroker(sandbox.folder, [`password_file ${users}`]);
    const url = `mqtt://127.0.0.1:${broker.port}`;
    const client = await mqtt.connectAsync(url, { username: 'cabinet', password: 'secret word' });
    onTestFinished(async () => {
      client.end(true);
      await broker.kill();
    });
    for (const [topic, payload] of Object.entries({ button: 'ON', siren: 'ON', cars: '3' }))
      await client.publishAsync(topic, payload, { retain: true, qos: 1 });
    writeFileSync(sandbox.path('password'), 'secret word\r\n');
    start('lamps');
    const node = start('node', 'n1', '--lamps', 'own');
    await node.fact('lamps.ready');
    const inputs = startInputs({
      sources: { hub: { url, username: 'cabinet', passwordFile: 'password' } },
      channels: [
        { kind: 'button', group: 'walk', source: 'hub', topic: 'button' },
        { kind: 'preempt', group: 'file', source: 'hub', topic: 'siren', maxPresenceS: 1 },
        { kind: 'zone', lane: 'm', group: 'mqtt', farM: 50, source: 'hub', topic: 'cars' },
      ],
    });
    await inputs.until('the retained count', () => linesOf(inputs).length > 0);
    await sleep(1000);
    expect(linesOf(inputs)).toMatchObject([{ channel: 'm 0', value: 3 }]);
    expect(node.findFact('lamps.input')).toBeUndefined();

    client.publish('button', 'ON');
    client.publish('siren', 'ON');
    await node.fact('lamps.input', ({ input, active }) => input === 'call' && active);
    await node.fact('lamps.input', ({ input, active }) => input === 'preempt' && active);
    await node.fact('lamps.input', ({ input, active }) => input === 'preempt' && !active);
    expect(await node.fact('sensors.failed')).toMatchObject({
      sensor: 'preempt file',
      fault: 'maxPresence',
    });
    expect(inputs.stdout + inputs.stderr).not.toContain('secret');
  });
});
