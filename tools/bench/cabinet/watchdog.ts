/**
 * Measures the watchdog pulse of `greenwave lamps`, with files in memory in place of pins.
 *
 *     node tools/bench/cabinet/watchdog.ts stops [SAMPLES]   time from a fault to the last edge
 *     node tools/bench/cabinet/watchdog.ts run [MINUTES]     gaps and false trips under a node
 *
 * The second form adds no load of its own. It exits with code 1 after a trip, and the first if a
 * pulse outlasts its fault by more than 100 ms.
 */
import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileHardware } from '../../../cabinet/hardware/file-hardware.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { MeasuredProcess } from '../processes/measured-process.ts';
import { createTempFolder, findFreePorts } from '../processes/scratch.ts';
import { summariseSamples } from '../statistics.ts';

const STOP_MS_MAX = 100;
const cli = resolvePackagePath('dist/bin/greenwave.js');
const probe = new URL('./watchdog-probe.ts', import.meta.url).href;
const print = (line: string) => process.stdout.write(`${line}\n`);

interface Line {
  readonly kind?: string;
  readonly message?: string;
  readonly gaps?: [number, number][];
}

/** Creates the files for the first intersection of the bundled district, with a watchdog output. */
const prepareCabinet = async (onLine: (line: Line) => void = () => {}) => {
  const folder = createTempFolder(false);
  const [discovery, port] = await findFreePorts(2);
  const [first] = JSON.parse(readFileSync(shippedDistrict, 'utf8')).intersections;
  const file = join(folder, 'district.json');
  const intersections = [{ ...first, control: 'fixed' }];
  writeFileSync(
    file,
    JSON.stringify({ name: 'bench', expect: 1, intersections, discovery: { port: discovery } }),
  );
  for (const intersection of readDistrict(file).intersections) fileHardware(folder, intersection);
  const [watchdog, green] = [
    join(folder, first.id, 'watchdog'),
    join(folder, first.id, first.groups[0].id, 'green'),
  ];
  for (const pin of [watchdog, `${green}-sensed`]) {
    mkdirSync(pin);
    writeFileSync(join(pin, 'value'), '0\n');
  }
  const common = ['--json', '--crashes', join(folder, 'crashes')];
  const start = () =>
    new MeasuredProcess(
      process.execPath,
      [
        '--import',
        probe,
        cli,
        'lamps',
        file,
        '--driver',
        `files:${folder}`,
        '--latch',
        folder,
        ...common,
      ],
      (text) => text.startsWith('{') && onLine(JSON.parse(text)),
    );
  const startNode = () =>
    new MeasuredProcess(process.execPath, [
      ...[cli, 'node', file, first.node, '--lamps', 'own', '--port', `${port}`, ...common],
      ...['--insecure', '--data', join(folder, 'store')],
    ]);
  return { start, startNode, green, lastEdgeMs: () => statSync(join(watchdog, 'value')).mtimeMs };
};

const FAULTS: Record<string, (driver: MeasuredProcess, green: string) => unknown> = {
  SIGKILL: (driver) => driver.kill(),
  SIGSTOP: async (driver) => {
    driver.signal('SIGSTOP');
    await sleep(500);
    driver.signal('SIGCONT');
  },
  'blocked loop': (driver) => driver.signal('SIGURG'),
  'stuck green': (_, green) => writeFileSync(`${green}-sensed/value`, '1\n', { flag: 'r+' }),
};

const measureStops = async (samples: number) => {
  for (const [name, inject] of Object.entries(FAULTS)) {
    const delaysMs: number[] = [];
    for (let k = 0; k < samples; k += 1) {
      const { start, green, lastEdgeMs } = await prepareCabinet();
      const createdMs = lastEdgeMs();
      const driver = start();
      while (lastEdgeMs() === createdMs) await sleep(50);
      await sleep(300 + Math.random() * 100);
      const faultMs = Date.now();
      await inject(driver, green);
      // Long enough to see a pulse that resumes.
      await sleep(1500);
      delaysMs.push(Math.round(lastEdgeMs() - faultMs));
      if (name !== 'SIGKILL') await driver.kill();
    }
    print(`${name}: last edge at ${delaysMs.sort((a, b) => a - b).join(', ')} ms after the fault`);
    if (Math.max(...delaysMs) > STOP_MS_MAX) process.exitCode = 1;
  }
};

const measureRun = async (minutes: number) => {
  let [changes, trips] = [0, 0];
  let gaps: [number, number][] = [];
  const { start, startNode, green } = await prepareCabinet((line) => {
    if (line.kind === 'lamps') changes += 1;
    gaps = line.gaps ?? gaps;
    if (line.kind === 'gap') print(`at load ${loadavg()[0]}: ${line.message}`);
    if (!line.message?.includes('latched')) return;
    trips += 1;
    print(`trip at load ${loadavg()[0]}: ${line.message}`);
  });
  // The feedback of this run is the output file itself.
  renameSync(`${green}-sensed`, `${green}-unused`);
  const [driver, node] = [start(), startNode()];
  const loads: number[] = [];
  for (let minute = 1; minute <= minutes; minute += 1) {
    await sleep(59_000);
    driver.signal('SIGUSR2');
    await sleep(1000);
    loads.push(loadavg()[0] ?? 0);
    const count = (overMs: number) => gaps.reduce((n, [ms, k]) => n + (ms > overMs ? k : 0), 0);
    const { median, max } = summariseSamples(loads);
    print(
      `${minute} min: ${trips} trips, ${changes} lamp changes, ${count(0)} edges, ` +
        `longest gap ${Math.max(...gaps.map(([ms]) => ms))} ms, ${count(50)} over 50 ms, ${count(100)} over 100 ms, ` +
        `load median ${median} max ${max}, driver CPU ${(driver.cpuMs / (minute * 600)).toFixed(1)} %`,
    );
  }
  await Promise.all([driver.kill(), node.kill()]);
  if (trips > 0) process.exitCode = 1;
};

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(1));
const [part, count] = process.argv.slice(2);
await (part === 'stops' ? measureStops(Number(count ?? 10)) : measureRun(Number(count ?? 60)));
