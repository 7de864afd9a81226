/**
 * Tests that blocked log output does not delay lamp changes. A lamp driver's
 * output is first paused, then closed, then full. A second driver with working output receives the
 * same commands at the same time. It serves as the baseline, because a busy host delays both
 * drivers equally.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readSocketLines } from '../../cabinet/host/lines.ts';
import { hostClock } from '../../platform/host-clock.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import {
  type LineFromNode,
  parseLineFromDriver,
  serialiseLampLine,
  type Timeline,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import { summariseSamples } from '../../tools/bench/statistics.ts';
import { NamedPipe } from '../cabinet/named-pipe.ts';
import { temporaryFolder } from '../cabinet/quick-district.ts';
import { SOON, send, startLamps } from '../cabinet/start-lamps.ts';
import { sized } from '../size.ts';

const SECONDS = sized(35, 600);
/** How long each fault of the lamp driver's output (paused, closed or full) lasts. */
const TURN_MS = sized(10_000, 15_000);
/** The lamp states of one cycle, with their start offsets in milliseconds. */
const CYCLE = [
  ['green', 0],
  ['amber', 600],
  ['red', 900],
] as const;
const CYCLE_MS = 1_200;
/** Number of signal cycles in one lamp command. A command is sent every `COMMAND_MS`. */
const CYCLES = 20;
const COMMAND_MS = 5_000;
/** Number of invalid lines sent with each command. The driver must log an error for each line. */
const INVALID_LINES = 100;
/**
 * Tolerance for the difference in lamp change latency between two drivers on a busy host. It is
 * larger for higher percentiles. A driver that blocks on its output would be seconds late.
 */
const SLACK_MS = [
  ['median', 5],
  ['p99', 50],
  ['max', 500],
] as const;
const DISK_BYTES = 4 * 1024 * 1024;

/** Mounts a small tmpfs, if the user has permission. */
const smallDisk = () => {
  const path = join(temporaryFolder(), 'disk');
  mkdirSync(path);
  const filler = join(path, 'filler');
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_BYTES}`, 'none', path], {
      stdio: 'ignore',
    });
    onTestFinished(() => void execFileSync('umount', ['-l', path]));
  } catch {
    return { path, fill: undefined, free: () => {} };
  }
  const fill = () =>
    expect(() => writeFileSync(filler, Buffer.alloc(DISK_BYTES))).toThrow('ENOSPC');
  return { path, fill, free: () => rmSync(filler) };
};

interface ObservedLamp {
  readonly lamp: Lamp | undefined;
  readonly nowMs: number;
}

/** Connects to a lamp driver as a node. */
const connectAsNode = async (path: string) => {
  const seen: ObservedLamp[] = [];
  const socket = connect({ path });
  const write = (line: LineFromNode) => socket.write(serialiseLampLine(line));
  readSocketLines(socket, (text) => {
    const line = parseLineFromDriver(text);
    if (line?.type === 'lamps.showing') seen.push({ lamp: line.lamps['north'], nowMs: line.nowMs });
  });
  const common = { intersection: 'crossing', incarnation: 1 };
  write({ type: 'lamps.enter', node: 'n1', ...common });
  await vi.waitFor(() => expect(seen).not.toEqual([]), SOON);
  let counter = 0;
  const command = (north: Timeline) => {
    counter += 1;
    const untilMs = north.at(-1)?.untilMs ?? 0;
    const others = ['south', 'left', 'east'].map((id) => [id, [{ lamp: 'red', untilMs }]]);
    const timelines = { north, ...Object.fromEntries(others) };
    write({ type: 'lamps.sequence', ...common, counter, notAfterMs: untilMs, timelines });
  };
  onTestFinished(() => void socket.destroy());
  return { seen, command };
};

/** Returns a timed list of lamp states for several signal cycles, starting at `fromMs`. */
const cyclesFrom = (fromMs: number): Timeline => {
  const steps: Timeline = [{ lamp: 'red', untilMs: fromMs }];
  for (let startMs = fromMs; steps.length < 3 * CYCLES; startMs += CYCLE_MS) {
    for (const [k, [lamp]] of CYCLE.entries()) {
      steps.push({ lamp, untilMs: startMs + (CYCLE[k + 1]?.[1] ?? CYCLE_MS) });
    }
  }
  return steps;
};

/**
 * Returns how late each lamp change was, for the changes scheduled between `fromMs` and `untilMs`.
 */
const latenessOf = (seen: readonly ObservedLamp[], fromMs: number, untilMs: number): number[] => {
  const late: number[] = [];
  for (let startMs = fromMs; startMs < untilMs; startMs += CYCLE_MS) {
    for (const [lamp, afterMs] of CYCLE) {
      const dueMs = startMs + afterMs;
      const change = seen.find((one) => one.lamp === lamp && one.nowMs >= dueMs);
      late.push((change?.nowMs ?? Number.POSITIVE_INFINITY) - dueMs);
    }
  }
  return late;
};

/** Starts a lamp driver whose stdout is a named pipe and whose stderr is a file. */
const start = async (folder: string) => {
  const pipe = new NamedPipe(join(temporaryFolder(), 'pipe'));
  const log = join(folder, 'log');
  const driver = startLamps({ stdio: ['ignore', pipe.fd, openSync(log, 'a')], json: false });
  await send(driver.socket, 1);
  pipe.share();
  return { ...driver, pipe, log, node: await connectAsNode(driver.socket) };
};

test(
  'lamp changes are not delayed when the driver’s output is paused, closed or full',
  async ({ skip }) => {
    const disk = smallDisk();
    const held = await start(disk.path);
    const free = await start(temporaryFolder());
    const { pipe } = held;
    const pause = () => {
      pipe.pause();
      expect(pipe.fill()).toBeGreaterThan(0);
    };
    const turns = [
      { hold: pause, release: () => pipe.resume() },
      { hold: () => pipe.close(), release: () => pipe.open() },
      ...(disk.fill ? [{ hold: disk.fill, release: disk.free }] : []),
    ];

    const firstMs = hostClock.now() + 2_000;
    const endMs = firstMs + SECONDS * 1_000;
    let turn: (typeof turns)[number] | undefined;
    for (let count = 0; hostClock.now() < endMs; await wait(COMMAND_MS)) {
      const passedMs = Math.max(0, hostClock.now() - firstMs);
      const timeline = cyclesFrom(firstMs + Math.floor(passedMs / CYCLE_MS) * CYCLE_MS);
      for (const { node } of [held, free]) node.command(timeline);
      await Promise.all([held, free].map(({ socket }) => send(socket, INVALID_LINES)));
      if (passedMs < count * TURN_MS) continue;
      turn?.release();
      turn = turns[count % turns.length];
      turn?.hold();
      count += 1;
    }

    const [late, usual] = [held, free].map(({ node }) =>
      summariseSamples(latenessOf(node.seen, firstMs, endMs - COMMAND_MS)),
    );
    process.stdout.write(`lateness in ms: ${JSON.stringify({ held: late, free: usual })}\n`);
    for (const [figure, slackMs] of SLACK_MS) {
      expect(late?.[figure], figure).toBeLessThan(2 * (usual?.[figure] ?? 0) + slackMs);
    }

    turn?.release();
    const countErrorLines = (log: string) => readFileSync(log, 'utf8').split('\n').length;
    await vi.waitFor(() => expect(countErrorLines(held.log)).toBe(countErrorLines(free.log)), SOON);
    expect(countErrorLines(held.log)).toBeGreaterThan(INVALID_LINES);
    held.driver.kill('SIGTERM');
    expect(await held.exit).toBe(0);
    expect(readdirSync(held.latch)).toEqual([]);
    skip(!disk.fill, 'the full disk was not tested: no permission to mount a file system');
  },
  (SECONDS + 120) * 1_000,
);
