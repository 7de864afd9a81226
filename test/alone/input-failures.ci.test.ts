/** Measures how soon a real node reports a failed source of `greenwave inputs`. */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { listMissingServers } from '../../tools/bench/cabinet/input-devices.ts';
import { GROUPS, linesOf, setUp, startDevices } from '../e2e/inputs/input-setup.ts';
import { isSkipped } from '../network/prerequisites.ts';

const ALARM_MS_MAX = 5000;

describe.skipIf(isSkipped('failures of real input servers', listMissingServers()))('inputs', () => {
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
      const [alarmMs, lineCount] = [Date.now(), node.lines.length];
      await driver.until(`recall: ${fault}`, () =>
        GROUPS.slice(1).every((id) => isServed(id, alarmMs)),
      );
      // An alarm may get a new reason, but it stands for as long as the fault.
      const ended = node.lines
        .slice(lineCount)
        .flatMap((line) => (line.kind === 'alarm' && line.standing === 'ended' ? line.about : []));
      expect(sensors.filter((about) => ended.includes(about))).toEqual([]);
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
});
