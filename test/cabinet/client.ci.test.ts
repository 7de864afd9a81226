/** Tests the node's lamp driver client against a real lamp driver. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connectLamps } from '../../cabinet/client.ts';
import { ClockComparison } from '../../cabinet/clock-comparison.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { type Cabinet, openCabinet } from '../../cabinet/server.ts';
import { hostClock, hostTimestamp } from '../../platform/host-clock.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { waitFor } from '../wait-for.ts';
import { quickCrossing, temporaryFolder } from './quick-district.ts';

const close = async (cabinet: Cabinet) => {
  for (const driver of cabinet.drivers.values()) driver.stop(() => {});
  await cabinet.close();
};

/** Offset of the node's clock from the driver's clock. */
const AHEAD_MS = 123_456;
const now = () => hostClock.now() + AHEAD_MS;

const setUp = async () => {
  const path = join(temporaryFolder(), 's');
  const checker = createSafetyChecker([quickCrossing()]);
  const shown: string[] = [];
  const open = () =>
    openCabinet(
      { path },
      {
        intersections: [quickCrossing()],
        clock: hostClock,
        timestamp: hostTimestamp,
        latchOf: () => memoryLatch(),
        show: (intersection, { lamps, t, nowMs }) => {
          checker.see({ intersection, lamps, t, nowMs });
          const { north = 'nothing' } = lamps;
          shown.push(north);
        },
        report: () => {},
      },
    );
  const events: string[] = [];
  const client = connectLamps({
    address: { path },
    node: 'n1',
    intersection: 'crossing',
    incarnation: 1,
    now,
    handlers: {
      onRegistered: () => events.push('entered'),
      onClockSync: () => {},
      onReply: ({ counter, refused }) => events.push(`${counter} ${refused ?? 'accepted'}`),
      onLampChange: ({ lamps: { north } }) => events.push(`north ${north}`),
      onInput: ({ input, group, active }) => events.push(`${input} ${group} ${active}`),
      onRejected: (reason) => events.push(reason),
      onConnectionLost: () => events.push('lost'),
    },
  });
  onTestFinished(() => client.close());
  const waitForEvent = (event: string) => waitFor(() => expect(events).toContain(event));
  return { open, client, events, waitForEvent, shown, checker };
};

const red = (untilMs: number) => [{ lamp: 'red' as const, untilMs }];

test('timestamps are converted from the node’s clock to the driver’s clock', async () => {
  const { open, client, events, waitForEvent, shown, checker } = await setUp();
  expect(client.send({ counter: 0, notAfterMs: 0, timelines: {} })).toBe(false);
  const cabinet = await open();
  await waitForEvent('entered');
  const synced = client.clockOffset();
  expect(Math.abs((synced?.offsetMs ?? 0) + AHEAD_MS)).toBeLessThanOrEqual(
    (synced?.boundMs ?? 0) + 0.001,
  );
  const startMs = now() + 600;
  const north = [
    { lamp: 'red', untilMs: startMs },
    { lamp: 'green', untilMs: startMs + 700 },
    { lamp: 'amber', untilMs: startMs + 1_000 },
    { lamp: 'red', untilMs: startMs + 1_200 },
  ] as const;
  const rest = red(startMs + 1_200);
  const timelines = { north: [...north], south: rest, left: rest, east: rest };
  expect(client.send({ counter: 1, notAfterMs: startMs, timelines })).toBe(true);
  await waitForEvent('1 accepted');
  const whole = ['green', 'amber', 'red', 'flashingAmber'];
  await waitFor(() => expect(shown.slice(shown.indexOf('green'))).toEqual(whole));
  expect(checker.verdict().unsafe).toEqual([]);
  client.leave();
  expect(client.send({ counter: 2, notAfterMs: startMs, timelines })).toBe(false);
  expect(events.filter((event) => event === 'entered')).toHaveLength(1);
  await close(cabinet);
});

test('a node reconnects after its driver restarts', async () => {
  const { open, events, waitForEvent } = await setUp();
  await waitForEvent('lost');
  const first = await open();
  await waitForEvent('entered');
  await close(first);
  events.length = 0;
  await waitForEvent('lost');
  const second = await open();
  await waitForEvent('entered');
  await close(second);
});

test('the fastest recent round trip is used, and its error bound grows with age', () => {
  const clocks = new ClockComparison();
  expect(clocks.estimate(0)).toBeUndefined();
  const slow = clocks.recordRequest(0);
  clocks.recordResponse({ id: slow, nowMs: 1_000 }, 100);
  const quick = clocks.recordRequest(100);
  clocks.recordResponse({ id: quick, nowMs: 1_101 }, 102);
  clocks.recordResponse({ id: quick, nowMs: 9_999 }, 102);
  expect(clocks.estimate(102)).toEqual({ offsetMs: 1_000, boundMs: 1 });
  expect(clocks.estimate(10_102)).toEqual({ offsetMs: 1_000, boundMs: 2 });
  expect(clocks.unanswered).toBe(0);
});
