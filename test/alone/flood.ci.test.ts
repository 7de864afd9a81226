/**
 * Floods real nodes, with and without keys, with hundreds of connections or with 20,000 datagrams
 * per second (random bytes, well-formed messages and replays in turn). The failure detector must
 * suspect no node, no election may occur, and no lamp change may be late.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { discoveryDefault } from '../../protocol/cluster/timing.ts';
import type { Fact } from '../../protocol/district/events/event.ts';
import { crossroads } from '../e2e/crossroads.ts';
import { type RunningDistrict, startDistrict } from '../e2e/district.ts';
import { discoveryPort, type Process, Sandbox } from '../e2e/processes.ts';
import { sized } from '../size.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

/**
 * Flood rates, in packets or connections per second. The connection rate is the highest that the
 * flooding process can reach on one core.
 */
const RATES = { datagrams: 20_000, connections: 500 };
const SECONDS = 10;
/** Length of a kernel clock tick, which is the unit of CPU time in /proc. */
const TICK_MS = 10;

const flooder = fileURLToPath(new URL('./flooder.mjs', import.meta.url));

interface FloodResult {
  readonly sent: number;
  readonly recorded: number;
  readonly seconds: number;
}

const runFlooder = async (
  port: number,
  rate: number,
  tcpPorts: readonly string[],
): Promise<FloodResult> => {
  const args = [flooder, port, discoveryDefault.address, rate, SECONDS].map(String);
  const child = spawn(process.execPath, [...args, ...tcpPorts], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout?.on('data', (data) => {
    output += String(data);
  });
  await once(child, 'close');
  return JSON.parse(output);
};

/** Returns the CPU time that a process has used, in milliseconds. */
const cpuMsOf = (pid: number): number => {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return (Number(fields[11]) + Number(fields[12])) * TICK_MS;
};

/**
 * Returns the duration of each amber in milliseconds, measured by the monotonic clock of the
 * driver's host.
 */
const ambersOf = ({ lines }: Process, since: number) => {
  const began = new Map<string, number>();
  const durations: number[] = [];
  for (const line of lines.slice(since)) {
    if (line.kind !== 'lamps' || line.nowMs === undefined) continue;
    for (const [group, lamp] of Object.entries(line.lamps)) {
      const name = `${line.intersection} ${group}`;
      const from = began.get(name);
      if (lamp === 'amber' && from === undefined) began.set(name, line.nowMs);
      if (lamp !== 'amber' && from !== undefined) {
        durations.push(line.nowMs - from);
        began.delete(name);
      }
    }
  }
  return durations;
};

const isChange = ({ type }: Fact): boolean =>
  /^(election|membership|detector|merge|genesis)\./.test(type);

const DISTRICTS = [
  ['with keys', 4],
  ['without keys', 5],
] as const;

describe.skipIf(process.platform !== 'linux').each(DISTRICTS.slice(0, sized(1, 2)))(
  'nodes %s',
  (which, portIndex) => {
    const port = discoveryPort(portIndex);
    let run: RunningDistrict;
    let tcpPorts: string[];
    beforeAll(async () => {
      const key = sandbox.path(`${portIndex}.key`);
      expect(await sandbox.start('key', key).ended()).toBe(0);
      const keys = which === 'with keys' ? ['--key-file', key] : [];
      run = await startDistrict(sandbox, crossroads(3, port, `flooded-${portIndex}`), () => keys);
      const status = sandbox.start('status', run.file, '--json', ...keys);
      expect(await status.ended()).toBe(0);
      const { nodes } = JSON.parse(status.stdout) as { nodes: { address: string }[] };
      tcpPorts = nodes.map(({ address }) => address.split(':')[1] ?? '');
      expect(tcpPorts).toHaveLength(3);
    }, 60_000);

    // Retry once, because a half-second stall of the test host makes a node unresponsive even without
    // a flood. A failure caused by the flood would occur again.
    test.each(['datagrams', 'connections'] as const)(
      'suspect no peer, hold no election, and change all lamps on time while flooded with %s',
      { retry: 1, timeout: 120_000 },
      async (floodType) => {
        const nodes = [...run.nodes.values()];
        const marks = nodes.map(({ lines }) => lines.length);
        const lampsSince = run.lamps.lines.length;
        const before = nodes.map(({ pid }) => cpuMsOf(pid));
        const startedMs = performance.now();
        const result = await runFlooder(
          port,
          RATES[floodType],
          floodType === 'datagrams' ? [] : tcpPorts,
        );
        const passedMs = performance.now() - startedMs;
        const shares = nodes.map(
          ({ pid }, k) => ((cpuMsOf(pid) - (before[k] ?? 0)) / passedMs) * 100,
        );
        const rate = Math.round(result.sent / result.seconds);
        process.stdout.write(
          `${rate} ${floodType} per second for ${SECONDS} s, ${result.recorded} messages recorded; nodes ${which} ` +
            `used ${shares.map((share) => `${share.toFixed(0)} %`).join(', ')} of one CPU core\n`,
        );
        expect(result.recorded).toBeGreaterThan(10);
        expect(rate).toBeGreaterThan(RATES[floodType] / 2);
        for (const [k, { lines }] of nodes.entries()) {
          const since = lines.slice(marks[k]);
          const facts = since.flatMap((line) => (line.kind === 'fact' ? [line.event] : []));
          expect(facts.filter(isChange)).toEqual([]);
          // Each rejection reason is logged at most once per second.
          const refusals = since.filter(({ kind }) => kind === 'refused' || kind === 'error');
          expect(refusals.length).toBeGreaterThan(0);
          expect(refusals.length).toBeLessThan(5 * (SECONDS + 5));
        }
        // Every amber should last one second, so any deviation measures the lateness of a lamp
        // change. There are too few samples for a percentile, so check the maximum.
        const lateMs = ambersOf(run.lamps, lampsSince)
          .map((ms) => Math.abs(ms - 1000))
          .sort((a, b) => a - b);
        const maxLateMs = lateMs.at(-1) ?? Number.NaN;
        process.stdout.write(
          `lamps: ${lateMs.length} ambers, lateness p50 ${lateMs[lateMs.length >> 1]?.toFixed(1)} ms, max ${maxLateMs.toFixed(1)} ms\n`,
        );
        expect(lateMs.length).toBeGreaterThan(2);
        expect(maxLateMs).toBeLessThan(100);
        const checker = createSafetyChecker(run.district.intersections);
        for (const line of run.lamps.lines) if (line.kind === 'lamps') checker.see(line);
        expect(checker.verdict().unsafe).toEqual([]);
      },
    );
  },
);
