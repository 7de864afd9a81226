/** Polls slow, lost and replaced controllers in virtual time. */
import { expect, test, vi } from 'vitest';
import { openRenewingSession } from '../../../gateways/ntcip/controller/renewing-session.ts';
import type { Session } from '../../../gateways/ntcip/controller/session.ts';
import { createRateNotice } from '../../../gateways/ntcip/monitoring/rate-notice.ts';
import { ASC, isReleased, setUpCabinet } from './cabinet-setup.ts';

test.for([
  [1, 2, 10],
  [1, 12, 3],
  [8, 30, 5],
  [99, 45, 10],
  [99, 125, 5],
  [99, 300, 2],
] as const)(
  'an agent for %i objects in %i ms gives at least %i polls a second, and has time left',
  async ([maxVarbinds, serviceMs, rate]) => {
    const { cabinet } = await setUpCabinet({ link: { maxVarbinds, serviceMs } });
    await cabinet.run(90, () => expect(cabinet.alarms.size).toBe(0));
    expect(cabinet.rate).toBeGreaterThanOrEqual(rate);
    expect(cabinet.agent.busyMs / 90_000).toBeLessThan(0.92);
    expect(cabinet.agent.longestWaitMs).toBeLessThanOrEqual(Math.max(300, 2 * serviceMs));
    expect(cabinet.events.map(({ code }) => code)).toContain(1);
    expect(cabinet.events.map(({ code }) => code)).not.toContain(200);
  },
);

test('an agent whose polls take 4 s is not lost, but its log is one gap', async () => {
  const { cabinet } = await setUpCabinet({ link: { maxVarbinds: 1, serviceMs: 200 } });
  await cabinet.run(200, () => expect(cabinet.alarms.size).toBe(0));
  expect(cabinet.events).toMatchObject([{ code: 200, parameter: 255 }]);
});

test('a controller is steered only while it is fast enough', async () => {
  const { cabinet, controller } = await setUpCabinet({
    steering: {},
    link: { maxVarbinds: 1, serviceMs: 12 },
  });
  await cabinet.run(20);
  expect([cabinet.mode, cabinet.writes]).toEqual(['suspended slow', []]);
  cabinet.link.serviceMs = 1;
  await cabinet.run(20);
  expect(cabinet.mode).toBe('adaptive');
  cabinet.link.serviceMs = 20;
  await cabinet.run(15);
  expect([cabinet.mode, isReleased(controller)]).toEqual(['suspended slow', true]);
});

test.for([
  ['the same', {}, 'adaptive'],
  ['other', { missing: /\.1\.2\.1\.22\.3$/ }, 'suspended mismatch'],
] as const)(
  'a lost controller that returns with %s phases is read before it is steered',
  async ([, change, mode]) => {
    const { cabinet } = await setUpCabinet({ steering: {}, link: { maxVarbinds: 1, delayMs: 20 } });
    await cabinet.run(10);
    expect(cabinet.mode).toBe('adaptive');
    cabinet.link.lossRate = 1;
    await cabinet.run(20);
    const writes = cabinet.writes.length;
    Object.assign(cabinet.link, { lossRate: 0, ...change });
    // Longer than the delay after a stale status, and shorter than the reading.
    await cabinet.run(7);
    expect([cabinet.alarms.size, cabinet.writes.length]).toEqual([0, writes]);
    await cabinet.run(15);
    expect(cabinet.mode).toBe(mode);
    const [start, end] = cabinet.events.filter(({ parameter }) => parameter === 255);
    expect(start).toMatchObject({ code: 200, at: expect.closeTo(10_000, -3) });
    expect(end).toMatchObject({ code: 201, at: expect.closeTo(30_000, -3.5) });
  },
);

test.for([99, 4])(
  'a failed push button has its own alarm, at %i objects a request',
  async (maxVarbinds) => {
    const { cabinet, controller } = await setUpCabinet({ link: { maxVarbinds } });
    await cabinet.run(2);
    const get = controller.get.bind(controller);
    const failure = vi
      .spyOn(controller, 'get')
      .mockImplementation((oid) => (oid === `${ASC}.2.9.1.3.1` ? 0b100 : get(oid)));
    await cabinet.run(2);
    expect([...cabinet.alarms.keys()]).toEqual(['sensorFailed button3']);
    failure.mockRestore();
    await cabinet.run(2);
    expect(cabinet.alarms.size).toBe(0);
  },
);

test('a session that has lost its agent is replaced, and every session is closed', async () => {
  let [nowMs, engine, openCount] = [0, 1, 0];
  const open = (): Session => {
    const bound = engine;
    openCount += 1;
    return {
      get: async () => (bound === engine ? [engine] : { error: 'timeout', message: '' }),
      set: async () => undefined,
      close: () => {
        openCount -= 1;
      },
    };
  };
  const session = openRenewingSession(open, () => nowMs);
  for (engine of [1, 2, 3]) {
    for (let k = 0; k < 5; k += 1, nowMs += 500) await session.get(['1']);
    expect(await session.get(['1'])).toEqual([engine]);
  }
  session.close();
  expect(openCount).toBe(0);
});

test('the shortest reliable pulse is not rounded down', () => {
  const notify = vi.fn();
  createRateNotice(notify, vi.fn(() => 60_000).mockReturnValueOnce(0))(6.7);
  expect(notify).toHaveBeenCalledWith(expect.stringContaining('shorter than 0.15 s'));
});

test('the rate is reported at the start and after a marked change', () => {
  let nowMs = 0;
  const messages: string[] = [];
  const notice = createRateNotice(
    (message) => void messages.push(message),
    () => nowMs,
  );
  for (const rate of [10, 9, 0.3]) {
    nowMs += 60_000;
    notice(rate);
  }
  expect(messages.join()).toMatch(/^[^,]* 10 polls a second[^,]*,[^,]* 0.3 polls.*too slow/);
});
