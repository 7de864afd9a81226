/**
 * Floods real nodes, with and without keys, with 20,000 datagrams per second (alternating noise,
 * well-formed messages and replays) or with hundreds of connections. No node may be suspected, no
 * election may occur, and no lamp change may be late.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createJudge } from '../../protocol/cabinet/lamp-safety-judge.ts';
import type { Fact } from '../../protocol/cluster/event.ts';
import { discoveryDefault } from '../../protocol/district/timing.ts';
import { crossroads } from './crossroads.ts';
import { type Running, startDistrict } from './district.ts';
import { Bench, discoveryPort, type Process } from './processes.ts';

const bench = new Bench();
afterAll(() => bench.clear());

/**
 * Packets or connections per second. The connection rate is the most that the flooder can reach on
 * one core.
 */
const RATES = { datagrams: 20_000, connections: 500 };
const SECONDS = 10;
/** Length of a kernel clock tick, which is the unit of CPU time in /proc. */
const TICK_MS = 10;

const flooder = fileURLToPath(new URL('./flooder.mjs', import.meta.url));

interface Told {
  readonly sent: number;
  readonly recorded: number;
  readonly seconds: number;
}

const flooded = async (port: number, rate: number, doors: readonly string[]): Promise<Told> => {
  const args = [flooder, port, discoveryDefault.address, rate, SECONDS].map(String);
  const stranger = spawn(process.execPath, [...args, ...doors], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let said = '';
  stranger.stdout?.on('data', (data) => {
    said += String(data);
  });
  await once(stranger, 'close');
  return JSON.parse(said);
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
  const lasted: number[] = [];
  for (const line of lines.slice(since)) {
    if (line.kind !== 'lamps' || line.nowMs === undefined) continue;
    for (const [group, lamp] of Object.entries(line.lamps)) {
      const name = `${line.intersection} ${group}`;
      const from = began.get(name);
      if (lamp === 'amber' && from === undefined) began.set(name, line.nowMs);
      if (lamp !== 'amber' && from !== undefined) {
        lasted.push(line.nowMs - from);
        began.delete(name);
      }
    }
  }
  return lasted;
};

const isChange = ({ type }: Fact): boolean =>
  /^(election|membership|detector|merge|genesis)\./.test(type);

describe.skipIf(process.platform !== 'linux').each([
  ['with keys', 4],
  ['without keys', 5],
] as const)('nodes %s', (which, place) => {
  const port = discoveryPort(place);
  let run: Running;
  let doors: string[];
  beforeAll(async () => {
    const key = bench.path(`${place}.key`);
    expect(await bench.start('key', key).ended()).toBe(0);
    const keys = which === 'with keys' ? ['--key-file', key] : [];
    run = await startDistrict(bench, crossroads(3, port, `flooded-${place}`), () => keys);
    const status = bench.start('status', run.file, '--json', ...keys);
    expect(await status.ended()).toBe(0);
    const { nodes } = JSON.parse(status.stdout) as { nodes: { address: string }[] };
    doors = nodes.map(({ address }) => address.split(':')[1] ?? '');
    expect(doors).toHaveLength(3);
  }, 60_000);

  // Retry once, because a host pause of half a second makes a node unresponsive even without a
  // flood. A failure that the flood causes will recur.
  test.each(['datagrams', 'connections'] as const)(
    'suspect no peer, hold no election, and change all lamps on time while flooded with %s',
    { retry: 1, timeout: 120_000 },
    async (way) => {
      const nodes = [...run.nodes.values()];
      const marks = nodes.map(({ lines }) => lines.length);
      const lampsSince = run.lamps.lines.length;
      const before = nodes.map(({ pid }) => cpuMsOf(pid));
      const startedMs = performance.now();
      const told = await flooded(port, RATES[way], way === 'datagrams' ? [] : doors);
      const passedMs = performance.now() - startedMs;
      const shares = nodes.map(
        ({ pid }, k) => ((cpuMsOf(pid) - (before[k] ?? 0)) / passedMs) * 100,
      );
      const rate = Math.round(told.sent / told.seconds);
      process.stdout.write(
        `${rate} ${way} per second for ${SECONDS} s, ${told.recorded} messages recorded; nodes ${which} ` +
          `used ${shares.map((share) => `${share.toFixed(0)} %`).join(', ')} of one CPU core\n`,
      );
      expect(told.recorded).toBeGreaterThan(10);
      expect(rate).toBeGreaterThan(RATES[way] / 2);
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
      const mostMs = lateMs.at(-1) ?? Number.NaN;
      process.stdout.write(
        `lamps: ${lateMs.length} ambers, lateness p50 ${lateMs[lateMs.length >> 1]?.toFixed(1)} ms, max ${mostMs.toFixed(1)} ms\n`,
      );
      expect(lateMs.length).toBeGreaterThan(2);
      expect(mostMs).toBeLessThan(100);
      const judge = createJudge(run.district.intersections);
      for (const line of run.lamps.lines) if (line.kind === 'lamps') judge.see(line);
      expect(judge.verdict().unsafe).toEqual([]);
    },
  );
});
