/** Tests `greenwave inputs` with a real node and lamp driver, Mosquitto and pymodbus. */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import mqtt from 'mqtt';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import {
  createFileDevice,
  DEVICE_CHANNELS,
  listMissingServers,
  startBroker,
  startModbusDevice,
  startMqttDevice,
} from '../../../tools/bench/cabinet/input-devices.ts';
import {
  playEdges,
  readBusiestEdges,
  toPulses,
} from '../../../tools/bench/cabinet/recorded-pulses.ts';
import { externalData } from '../../external-data.ts';
import { isSkipped } from '../../network/prerequisites.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';

const RECORDING = externalData('field/hires/hires_test_data.parquet');
const ALARM_MS_MAX = 5000;
/** One signal group for each kind of source, one whose loop works, and a crossing. */
const GROUPS = ['main', 'file', 'modbus', 'mqtt', 'walk'];

const district: DistrictFile = {
  name: 'inputs',
  discovery: { port: discoveryPort(5) },
  intersections: [
    {
      id: 'x1',
      node: 'n1',
      position: [0, 0],
      control: 'actuated',
      groups: GROUPS.map((id) => ({
        id,
        ...(id === 'walk' ? { kind: 'pedestrian', onCall: true } : { kind: 'vehicle' }),
        minGreenS: 0.6,
        maxGreenS: 2,
        amberS: 0.3,
        redClearanceS: 0.1,
      })),
      conflicts: GROUPS.flatMap((a, k) => GROUPS.slice(k + 1).map((b): [string, string] => [a, b])),
      yields: [],
      stages: GROUPS.map((id) => ({ id, green: [id] })),
    },
  ],
};

const setUp = () => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  sandbox.file('town.json', district);
  const start = (command: string, ...args: string[]) =>
    sandbox.launch([command, 'town.json', '--json', ...args], { env: { TMPDIR: sandbox.folder } });
  const startInputs = (wiring: object, ...args: string[]) =>
    start('inputs', sandbox.file('wiring.json', wiring), ...args);
  return { sandbox, start, startInputs };
};

const startDevices = async (folder: string) => {
  const devices = {
    file: createFileDevice(folder),
    modbus: await startModbusDevice(),
    mqtt: await startMqttDevice(folder),
  };
  onTestFinished(
    async () => void (await Promise.all(Object.values(devices).map((one) => one.close()))),
  );
  return devices;
};

interface InputLine {
  readonly kind: string;
  readonly channel: string;
  readonly value?: number;
  readonly reason?: string;
}
const linesOf = ({ stdout }: Process): InputLine[] =>
  stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));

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

  test('a killed, frozen or flooding source raises an alarm within 5 s, and is served by recall', async () => {
    const { sandbox, start, startInputs } = setUp();
    const { file, modbus, mqtt } = await startDevices(sandbox.folder);
    // A program that rewrites its file regularly, and can stop or chatter.
    const writer = { isRunning: true, isChattering: false, ticks: 0 };
    const timer = setInterval(() => {
      writer.ticks += 1;
      if (writer.isChattering) file.set(1, Math.random() < 0.5);
      else if (writer.isRunning && writer.ticks % 20 === 0) file.set(1, false);
    }, 10);
    onTestFinished(() => clearInterval(timer));
    const inputs = startInputs({
      sources: { ...modbus.sources, ...mqtt.sources },
      channels: [
        { kind: 'loop', lane: 'main', group: 'main', ...file.addressOf(0) },
        { kind: 'loop', lane: 'file', group: 'file', ...file.addressOf(1), maxAgeS: 1.5 },
        { kind: 'loop', lane: 'modbus', group: 'modbus', ...modbus.addressOf(0) },
        { kind: 'loop', lane: 'mqtt', group: 'mqtt', ...mqtt.addressOf(0) },
        { kind: 'button', group: 'walk', ...modbus.addressOf(1) },
      ],
    });
    const driver = start('lamps');
    const node = start('node', 'n1', '--lamps', 'own');
    const sensors = ['stopLine file', 'stopLine modbus', 'stopLine mqtt', 'people walk'];
    const lastAlarm = (about: string) =>
      node.lines.findLast((line) => line.kind === 'alarm' && line.about === about);
    const isRaised = (about: string) => {
      const line = lastAlarm(about);
      return line?.kind === 'alarm' && line.standing === 'raised';
    };
    const isServed = (group: string, sinceMs: number) =>
      driver.lines.some(
        (line) => line.kind === 'lamps' && line.t > sinceMs && line.lamps[group] === 'green',
      );
    const expectFailure = async (fault: string, inject: () => unknown, repair: () => unknown) => {
      await node.until(`no alarm before: ${fault}`, () => !sensors.some(isRaised));
      const faultMs = Date.now();
      await inject();
      await node.until(`the alarms: ${fault}`, () => sensors.every(isRaised));
      const delaysMs = sensors.map((about) => (lastAlarm(about)?.t ?? 0) - faultMs);
      console.log(`${fault}: alarms after ${delaysMs.join(', ')} ms`);
      expect(Math.max(...delaysMs), fault).toBeLessThan(ALARM_MS_MAX);
      const alarmMs = Date.now();
      await driver.until(`recall: ${fault}`, () =>
        GROUPS.slice(1).every((id) => isServed(id, alarmMs)),
      );
      expect(sensors.map((about) => (lastAlarm(about)?.t ?? 0) - faultMs)).toEqual(delaysMs);
      await repair();
    };

    await driver.until('a green', () => isServed('main', 0));
    // With working sensors and no demand, the green rests.
    await sleep(4000);
    const restMs = Date.now();
    await sleep(3000);
    expect(GROUPS.filter((id) => isServed(id, restMs))).toEqual([]);

    const servers = [modbus.server, mqtt.server];
    await expectFailure(
      'killed',
      () => {
        writer.isRunning = false;
        return Promise.all(servers.map((server) => server.kill()));
      },
      () => {
        writer.isRunning = true;
        return Promise.all(servers.map((server) => server.start()));
      },
    );
    const freeze = (isFrozen: boolean) => () => {
      writer.isRunning = !isFrozen;
      for (const server of servers) server.process?.signal(isFrozen ? 'SIGSTOP' : 'SIGCONT');
    };
    await expectFailure('frozen', freeze(true), freeze(false));

    const flooder = createServer((socket) => {
      const flood = () => socket.write(Buffer.alloc(65_536, 0xff), (error) => error || flood());
      socket.on('error', () => {});
      flood();
    });
    onTestFinished(() => void flooder.close());
    const flood = async () => {
      writer.isChattering = true;
      const publisher = setInterval(() => {
        for (let k = 0; k < 100; k += 1) mqtt.set(0, false);
      }, 50);
      onTestFinished(() => clearInterval(publisher));
      await modbus.server.kill();
      await once(flooder.listen(modbus.server.port, '127.0.0.1'), 'listening');
    };
    await expectFailure('flooding', flood, () => {});
    expect(linesOf(inputs).map(({ reason }) => reason)).toContain(
      'the module floods the connection',
    );
    expect([inputs.code, node.code, driver.code]).toEqual([undefined, undefined, undefined]);
  });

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
