/**
 * A supervisor starts a second instance of a node while the first is stopped. When the first
 * process resumes, it has stale state and sends further sequences, none of which may turn a signal
 * green.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connectLamps } from '../../cabinet/client.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { openCabinet } from '../../cabinet/server.ts';
import { hostClock, hostTimestamp } from '../../platform/host-clock.ts';
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { waitFor } from '../wait-for.ts';
import { quickCrossing, temporaryFolder } from './quick-district.ts';

const NODE_PROGRAM = join(import.meta.dirname, 'run-node.ts');

const openAt = async (path: string) => {
  const checker = createSafetyChecker([quickCrossing()]);
  const north: (Lamp | undefined)[] = [];
  const cabinet = await openCabinet(
    { path },
    {
      intersections: [quickCrossing()],
      clock: hostClock,
      timestamp: hostTimestamp,
      latchOf: () => memoryLatch(),
      show: (intersection, { lamps, t, nowMs }) => {
        checker.see({ intersection, lamps, t, nowMs });
        north.push(lamps['north']);
      },
      report: () => {},
    },
  );
  onTestFinished(async () => {
    for (const driver of cabinet.drivers.values()) driver.stop(() => {});
    await cabinet.close();
  });
  return { checker, north };
};

const startNode = (path: string, incarnation: number) => {
  const child = spawn(process.execPath, [NODE_PROGRAM, path, `${incarnation}`]);
  let out = '';
  child.stdout.on('data', (bytes) => {
    out += bytes;
  });
  onTestFinished(() => {
    child.kill('SIGKILL');
  });
  const waitForOutput = (pattern: RegExp) => waitFor(() => expect(out).toMatch(pattern));
  return { child, waitForOutput, output: () => out };
};

/** Connects as the newer incarnation and requests red for north right after its minimum green. */
const endNorth = (path: string) => {
  const answers: string[] = [];
  const now = () => performance.now();
  const client = connectLamps({
    address: { path },
    node: 'n1',
    intersection: 'crossing',
    incarnation: 2,
    now,
    handlers: {
      onClockSync: () => {},
      onRegistered: () => {
        const rest = [{ lamp: 'red' as const, untilMs: now() + 40_000 }];
        const north = [
          { lamp: 'green' as const, untilMs: now() + 700 },
          { lamp: 'amber' as const, untilMs: now() + 1_100 },
          ...rest,
        ];
        const timelines = { north, south: rest, left: rest, east: rest };
        client.send({ counter: 1, notAfterMs: now() + 1_000, timelines });
      },
      onReply: ({ refused = 'accepted' }) => answers.push(refused),
      onLampChange: () => {},
      onRejected: () => {},
      onInput: () => {},
      onConnectionLost: () => {},
    },
  });
  onTestFinished(() => client.close());
  return answers;
};

test('a resumed node process cannot change the lamps once a newer incarnation has sent a command', {
  tags: 'posix',
}, async () => {
  const path = join(temporaryFolder(), 's');
  const { checker, north } = await openAt(path);
  const former = startNode(path, 1);
  await former.waitForOutput(/north green/);
  former.child.kill('SIGSTOP');
  const answers = endNorth(path);
  await waitFor(() => expect(answers).toEqual(['accepted']));
  await waitFor(() => expect(north.at(-1)).toBe('red'));
  const changes = north.length;
  former.child.kill('SIGCONT');
  await former.waitForOutput(
    /\n\d+ stale command from n1: 1\.\d+ is not newer than 2\.1\n(.*\n)*\d+ stale command from n1: 1\.\d+/,
  );
  expect(north).toHaveLength(changes);
  expect(north.slice(-3)).toEqual(['green', 'amber', 'red']);
  expect(checker.verdict().unsafe).toEqual([]);
});
