/**
 * `node tools/bench/spat/real-time.ts [MINUTES]`: runs four intersections of the bundled
 * district with traffic, one under each control, and `greenwave spat` in the ETSI form. `tshark`
 * decodes every message, and states and times are compared with the lamp drivers' journal. Exits
 * with code 1 after a malformed field or a broken promise.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { CONTROLS, type DistrictFile } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { parseCpuMs, parseResidentMB } from '../processes/measured-process.ts';
import { createTempFolder, findFreePorts } from '../processes/scratch.ts';
import { summariseSamples } from '../statistics.ts';
import { judgeCapture, type LampRecord, startReceiver } from './capture.ts';

/** The cluster forms, and sensors and plans arrive, before the measurement starts. */
const START_UP_MS = 30_000;
/** A message may miss a change that is this recent. */
const STATE_LAG_MS_MAX = 100;

const minutes = Number(process.argv[2] ?? 10);
const print = (line: string) => process.stdout.write(`${line}\n`);

const arterial: DistrictFile = JSON.parse(readFileSync(shippedDistrict, 'utf8'));
const intersections = CONTROLS.flatMap((control, k) => {
  const one = arterial.intersections[k];
  return one ? { ...one, control } : [];
});
const isKept = (id: string) => intersections.some((one) => one.id === id);
const folder = createTempFolder(false);
const file = join(folder, 'district.json');
const [port] = await findFreePorts(1);
writeFileSync(
  file,
  JSON.stringify({
    name: 'spat',
    intersections,
    links: arterial.links?.filter(({ from, to }) => isKept(from) && isKept(to)),
    plans: arterial.plans?.map((plan) => ({
      ...plan,
      intersections: plan.intersections.filter(({ id }) => isKept(id)),
    })),
    discovery: { port },
  }),
);

const start = (...args: string[]) => {
  const env = { ...process.env, TMPDIR: folder, XDG_STATE_HOME: folder };
  const program = resolvePackagePath('dist/bin/greenwave.js');
  const child = spawn(process.execPath, [program, ...args], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  process.on('exit', () => child.kill());
  return child;
};

const records: LampRecord[] = [];
const receiver = await startReceiver();
const district = start('up', file, '--json', '--timing-warnings', 'none');
createInterface({ input: district.stdout }).on('line', (text) => {
  const line: JournalLine = JSON.parse(text);
  if (line.kind === 'lamps') records.push(line);
  else if (line.kind === 'error') print(text);
});
const sender = start(
  'spat',
  file,
  '--format',
  'etsi',
  '--trust-clock',
  '--to',
  `127.0.0.1:${receiver.port}`,
);
sender.stdout.pipe(process.stdout);
const readUsage = () => ({
  cpuMs: parseCpuMs(readFileSync(`/proc/${sender.pid}/stat`, 'utf8')),
  residentMB: parseResidentMB(readFileSync(`/proc/${sender.pid}/status`, 'utf8')).toFixed(0),
});

await sleep(START_UP_MS);
const [fromMs, before] = [Date.now(), readUsage()];
await sleep(minutes * 30_000);
const halfway = readUsage();
await sleep(minutes * 30_000);
const [untilMs, after, [load = 0]] = [Date.now(), readUsage(), loadavg()];
for (const child of [sender, district]) {
  child.kill();
  await once(child, 'close');
}
receiver.close();

const datagrams = receiver.datagrams.filter(({ t }) => t >= fromMs && t < untilMs);
const { decoded, problems, results } = judgeCapture(datagrams, records, { intersections, fromMs });
const cpuPercent = (100 * (after.cpuMs - before.cpuMs)) / (untilMs - fromMs);
print(`${minutes} min from ${new Date(fromMs).toISOString()}, load ${load.toFixed(1)}`);
print(
  `sender: ${cpuPercent.toFixed(1)} % of a core, ${before.residentMB}, ${halfway.residentMB} and ${after.residentMB} MB`,
);
print(
  `tshark: ${decoded} of ${datagrams.length} messages decoded, ${problems.length} with a problem`,
);
let failures = problems.length + Number(decoded === 0);
for (const { id, control, gapsMs, counts, violations } of results) {
  const broken = violations.filter(({ kind, byMs }) => kind !== 'state' || byMs > STATE_LAG_MS_MAX);
  const { median, p99 } = summariseSamples(gapsMs);
  print(`${id} (${control}): ${JSON.stringify(counts)}`);
  print(`  interval: median ${median} ms, p99 ${p99} ms, maximum ${Math.max(...gapsMs)} ms`);
  print(
    `  ${violations.length - broken.length} states within ${STATE_LAG_MS_MAX} ms of a change, ${broken.length} violations`,
  );
  for (const one of broken.slice(0, 12)) print(`    ${JSON.stringify(one)}`);
  failures += broken.length + Number(counts.changes === 0);
}
process.exitCode = failures > 0 ? 1 : 0;
