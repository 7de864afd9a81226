/** An actuated intersection with one input of each kind, and the devices behind the inputs. */

import { onTestFinished } from 'vitest';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import {
  createFileDevice,
  startModbusDevice,
  startMqttDevice,
} from '../../../tools/bench/cabinet/input-devices.ts';
import { discoveryPort, type Process, Sandbox } from '../processes.ts';

/** One signal group for each kind of source, one whose loop works, and a crossing. */
export const GROUPS = ['main', 'file', 'modbus', 'mqtt', 'walk'];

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

export const setUp = () => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  sandbox.file('town.json', district);
  const start = (command: string, ...args: string[]) =>
    sandbox.launch([command, 'town.json', '--json', ...args], { env: { TMPDIR: sandbox.folder } });
  const startInputs = (wiring: object, ...args: string[]) =>
    start('inputs', sandbox.file('wiring.json', wiring), ...args);
  return { sandbox, start, startInputs };
};

export const startDevices = async (folder: string) => {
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
export const linesOf = ({ stdout }: Process): InputLine[] =>
  stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
