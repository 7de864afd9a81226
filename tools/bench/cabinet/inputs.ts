/**
 * Plays the detector events of a recorded controller log through files, Modbus and MQTT at the same
 * time. Each source has its own `greenwave inputs` and node, and the pulses are counted in that
 * node's event log. Also measures the CPU time and the memory of each `greenwave inputs`.
 *
 *     node tools/bench/cabinet/inputs.ts LOG.parquet [SECONDS]
 *
 * Exits with code 1 if a count differs by more than 1 %, or a process uses more than 5 % of a core.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DETECTOR_OFF, DETECTOR_ON } from '../../../formats/event-log/event-codes.ts';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { createBenchDistrict } from '../processes/bench-district.ts';
import { MeasuredProcess } from '../processes/measured-process.ts';
import { createTempFolder, findFreePorts } from '../processes/scratch.ts';
import {
  createFileDevice,
  DEVICE_CHANNELS,
  type InputDevice,
  startModbusDevice,
  startMqttDevice,
} from './input-devices.ts';
import {
  countMatches,
  type Pulse,
  playEdges,
  readBusiestEdges,
  toPulses,
} from './recorded-pulses.ts';

const PULSE_MS_MIN = 200;
/** Recorded pulses are multiples of 0.1 s, so a measured one is rounded to the nearest. */
const MEASURED_PULSE_MS_MIN = 150;
const MATCH_TOLERANCE_MS = 100;
const MEMORY_SAMPLES = 10;
const cli = resolvePackagePath('dist/bin/greenwave.js');
const print = (line: string) => process.stdout.write(`${line}\n`);

const startCabinet = async (device: InputDevice) => {
  const folder = createTempFolder(false);
  const [discovery = 0, port = 0] = await findFreePorts(2);
  const [file, wiring, log] = [join(folder, 'd.json'), join(folder, 'w.json'), join(folder, 'log')];
  const lanes = Array.from({ length: DEVICE_CHANNELS }, (_, k) => ({
    id: `lane${k}`,
    speedMps: 14,
    number: k + 1,
  }));
  const district = createBenchDistrict(1, discovery);
  const intersections = district.intersections.map((one) => ({
    ...one,
    control: 'actuated',
    lanes,
  }));
  writeFileSync(file, JSON.stringify({ ...district, intersections }));
  const channels = lanes.map(({ id }, k) => ({
    kind: 'loop',
    lane: id,
    group: k % 2 === 0 ? 'a' : 'b',
    ...device.addressOf(k),
  }));
  writeFileSync(wiring, JSON.stringify({ sources: device.sources, channels }));
  const start = (args: string[], onLine?: (line: string) => void) =>
    new MeasuredProcess(process.execPath, [cli, ...args], onLine);
  const inputs = start(['inputs', file, wiring, '--quiet'], (line) =>
    print(`${device.name}: ${line}`),
  );
  const options = ['--lamps', 'own', '--port', `${port}`, '--event-log', log];
  const node = start(['node', file, 'n1', '--no-data', ...options, '--crashes', folder]);
  const readPulses = (): Pulse[] => {
    const args = [cli, 'event-log', 'x1', file, '--event-log', log];
    const text = execFileSync(process.execPath, args, {
      encoding: 'utf8',
      env: { TZ: 'UTC' },
      maxBuffer: 1e8,
    });
    const edges = text.split('\n').flatMap((line) => {
      const [time = '', , code, channel] = line.split(',');
      if (![DETECTOR_ON, DETECTOR_OFF].includes(Number(code))) return [];
      const atMs = Date.parse(time.replace(' ', 'T').replace(/Z?$/, 'Z'));
      return [{ channel: Number(channel) - 1, isOn: Number(code) === DETECTOR_ON, atMs }];
    });
    return toPulses(edges);
  };
  return { device, inputs, node, readPulses, residentMB: [] as number[] };
};

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(1));
const [log = '', seconds = '600'] = process.argv.slice(2);
const durationMs = Number(seconds) * 1000;
const edges = await readBusiestEdges(log, { channels: DEVICE_CHANNELS, durationMs });
const folder = createTempFolder(false);
const devices = [
  createFileDevice(folder),
  await startModbusDevice(),
  await startMqttDevice(folder),
];
const cabinets = await Promise.all(devices.map(startCabinet));
await sleep(15_000);

const startMs = performance.now();
const cpuBeforeMs = cabinets.map(({ inputs }) => inputs.cpuMs);
const timer = setInterval(() => {
  for (const { inputs, residentMB } of cabinets) residentMB.push(Math.round(inputs.residentMB));
}, durationMs / MEMORY_SAMPLES);
const played = await playEdges(edges, (channel, isOn) => {
  for (const device of devices) device.set(channel, isOn);
});
clearInterval(timer);
const cpuPercents = cabinets.map(
  ({ inputs }, k) => ((inputs.cpuMs - (cpuBeforeMs[k] ?? 0)) / (performance.now() - startMs)) * 100,
);
// The node writes its log every two seconds.
await sleep(5000);

const recorded = toPulses(edges);
const isLong = (pulse: Pulse | undefined, minMs: number) =>
  pulse !== undefined && pulse.untilMs - pulse.fromMs >= minMs;
const long = toPulses(played).filter((_, k) => isLong(recorded[k], PULSE_MS_MIN));
print(`recorded: ${recorded.length} pulses, ${long.length} of 0.2 s or more`);
await Promise.all(cabinets.flatMap(({ inputs, node }) => [inputs.kill(), node.kill()]));
await Promise.all(devices.map((device) => device.close()));
for (const [k, { device, readPulses, residentMB }] of cabinets.entries()) {
  const logged = readPulses();
  const counted = logged.filter((pulse) => isLong(pulse, MEASURED_PULSE_MS_MIN)).length;
  const error = (counted / long.length - 1) * 100;
  const cpu = cpuPercents[k] ?? 0;
  print(
    `${device.name}: ${logged.length} pulses, ${counted} of 0.2 s or more (${error.toFixed(2)} %), ` +
      `${countMatches(long, logged, MATCH_TOLERANCE_MS)} found at their time; ` +
      `CPU ${cpu.toFixed(1)} %; resident MB ${residentMB.join(' ')}`,
  );
  if (!(Math.abs(error) <= 1 && cpu <= 5)) process.exitCode = 1;
}
