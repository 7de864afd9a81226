/**
 * Measures what a cabinet at rest needs: memory, processor time and disk writes. It runs the first
 * three intersections of the bundled district beside the bundled shared intersection, and prints
 * the lowest and the highest value among the cabinets of each. Needs Linux.
 *
 *     node tools/bench/cabinet/footprint.ts [SECONDS]
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { DistrictFile } from '../../../protocol/district/district.ts';
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import { createTable } from '../figure-table.ts';
import { parseCpuMs, parseResidentMB } from '../processes/measured-process.ts';
import { findFreePorts } from '../processes/scratch.ts';
import { formatTwoDigits } from '../statistics.ts';
import { type InstalledCabinet, installCabinets, type Service } from './installed-cabinets.ts';

const WARM_UP_MS = 120_000;
const DAY_S = 86_400;
const SERVICES = ['lamps', 'node'] as const;
const durationS = Number(process.argv[2] ?? 600);

const readProc = (pid: string, file: string) => readFileSync(`/proc/${pid}/${file}`, 'utf8');

/** Adds up a value of a service's process and of its I/O process. */
const sumProcesses = (
  cabinet: InstalledCabinet,
  service: Service,
  read: (pid: string) => number,
) => {
  const pid = `${cabinet.processes.get(service)?.pid}`;
  const children = readProc(pid, `task/${pid}/children`).match(/\d+/g) ?? [];
  return sumOf([pid, ...children].map(read));
};

const sumFileBytes = (folder: string): number =>
  sumOf(
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(
      (name) => statSync(join(folder, name)).size,
    ),
  );

/** The kernel counts a whole page whenever a process changes one that was on disk. */
const readWrittenBytes = (pid: string) =>
  Number(/^write_bytes: (\d+)/m.exec(readProc(pid, 'io'))?.[1]);

/** Counters, each scaled so that its increase per second has the unit in its name. */
const readCounters = (cabinet: InstalledCabinet): Record<string, number> => {
  const perDayMB = (bytes: number) => (bytes * DAY_S) / 1e6;
  const ofServices = SERVICES.flatMap((service) => [
    [
      `${service}: processor time (ms/s)`,
      sumProcesses(cabinet, service, (pid) => parseCpuMs(readProc(pid, 'stat'))),
    ],
    [
      `${service}: pages written (MB/day)`,
      perDayMB(sumProcesses(cabinet, service, readWrittenBytes)),
    ],
  ]);
  return {
    ...Object.fromEntries(ofServices),
    'event log: growth (MB/day)': perDayMB(
      sumFileBytes(cabinet.locate('/var/lib/greenwave/event-log')),
    ),
    'journal: growth (MB/day)': perDayMB(sumFileBytes(cabinet.locate('/var/log/greenwave'))),
  };
};

const readMemory = (cabinet: InstalledCabinet): Record<string, number> =>
  Object.fromEntries(
    SERVICES.map((service) => [
      `${service}: resident memory (MB)`,
      sumProcesses(cabinet, service, (pid) => parseResidentMB(readProc(pid, 'status'))),
    ]),
  );

const measure = async (cabinet: InstalledCabinet): Promise<Record<string, number>> => {
  for (const service of SERVICES) cabinet.start(service);
  await sleep(WARM_UP_MS);
  const before = readCounters(cabinet);
  await sleep(durationS * 1000);
  const rates = Object.entries(readCounters(cabinet)).map(([name, value]) => [
    name,
    (value - (before[name] ?? 0)) / durationS,
  ]);
  return { ...readMemory(cabinet), ...Object.fromEntries(rates) };
};

const readBundled = (name: string): DistrictFile =>
  JSON.parse(readFileSync(resolvePackagePath(`districts/${name}.json`), 'utf8'));

const takeFirst = (count: number, { name, ...district }: DistrictFile): DistrictFile => {
  const intersections = district.intersections.slice(0, count);
  const has = (id: string) => intersections.some((one) => one.id === id);
  const links = (district.links ?? []).filter(({ from, to }) => has(from) && has(to));
  return { name, expect: count, intersections, links };
};

const ports = await findFreePorts(2);
const districts = [takeFirst(3, readBundled('arterial')), readBundled('shared')].map(
  (district, k) => installCabinets({ ...district, discovery: { port: ports[k] ?? 0 } }),
);
try {
  const results = await Promise.all(
    districts.map((cabinets) => Promise.all(cabinets.map(measure))),
  );
  const table = createTable(['', 'own intersection', 'shared intersection']);
  for (const name of Object.keys(results[0]?.[0] ?? {})) {
    const ranges = results.map((cabinets) => {
      const values = cabinets.map((figures) => figures[name] ?? Number.NaN);
      return [Math.min(...values), Math.max(...values)].map(formatTwoDigits).join('–');
    });
    table.push([name, ...ranges]);
  }
  process.stdout.write(`${table}\n`);
} finally {
  await Promise.all(districts.flat().map((cabinet) => cabinet.remove()));
}
