/** Tests how a node learns the features of its lamp driver, and what it does if one is missing. */
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { assert, expect, onTestFinished, test, vi } from 'vitest';
import type { OpenLamps } from '../../actors/district/io/lamps.ts';
import { memoryLatch } from '../../cabinet/latch.ts';
import { openCabinet } from '../../cabinet/server.ts';
import { hostClock, hostTimestamp } from '../../platform/host-clock.ts';
import { toEndpoint } from '../../platform/local-socket.ts';
import {
  DRIVER_FEATURES,
  findNeededFeatures,
  REAL_LAMPS,
} from '../../protocol/cabinet/driver-features.ts';
import {
  LAMP_LINE_BYTES_MAX,
  serialiseLampLine,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import { digestOf } from '../../protocol/digest.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { GROUPS_MAX, type Intersection } from '../../protocol/district/district.ts';
import { runNode } from '../../runtime/district/host/run-node.ts';
import { lampsAt } from '../../runtime/district/lamp-driver/lamp-driver-client.ts';
import type { Transport } from '../../transport/transport.ts';
import { crossing } from '../cabinet/crossing.ts';
import { temporaryFolder } from '../cabinet/quick-district.ts';
import { timedCrossing } from '../cabinet/timing-cases.ts';
import { waitFor } from '../wait-for.ts';

const OPPOSING: [string, string][] = [['left', 'south']];
const TIMED: Intersection = { ...crossing(), intergreensS: { north: { east: 6 } } };

test.each<[string[], Intersection]>([
  [[], timedCrossing({})],
  [[], timedCrossing({ intergreensS: { north: {} } }, { walk: { head: 'flashingGreen' } })],
  [[], timedCrossing({ opposing: OPPOSING, yellowTraps: OPPOSING }, { left: { passageS: 1 } })],
  [['intergreens'], TIMED],
  [['noYellowTrap'], timedCrossing({ opposing: OPPOSING })],
  [['minRed', 'flashingGreen'], timedCrossing({}, { north: { minRedS: 1, flashingGreenS: 3 } })],
  [['leadingInterval'], timedCrossing({}, { walk: { leadingIntervalS: 0 } })],
  [['flashingDontWalk'], timedCrossing({}, { walk: { head: 'flashingDontWalk' } })],
  [['steadyRed'], timedCrossing({}, { walk: { head: 'steadyRed' } })],
  [['flashingYellowArrow'], timedCrossing({}, { left: { head: 'flashingYellowArrow' } })],
])('an intersection needs the features %j (case %#)', (needed, intersection) => {
  expect(findNeededFeatures(intersection)).toEqual(needed);
});

/** Serves only the required handshake, and rejects unknown lines. */
const serveMinimalDriver = (path: string, intersection: Intersection, { closes = false } = {}) => {
  const received = new Set<string>();
  const server = createServer((socket) => {
    socket.on('error', () => {});
    createInterface({ input: socket })
      .on('error', () => {})
      .on('line', (text) => {
        const { type, id }: { type: string; id: number } = JSON.parse(text);
        received.add(type);
        const nowMs = hostClock.now();
        const entered = { intersection: intersection.id, digest: digestOf(intersection), nowMs };
        if (type === 'lamps.time') socket.write(serialiseLampLine({ type, id, nowMs }));
        else if (type === 'lamps.enter')
          socket.write(serialiseLampLine({ type: 'lamps.entered', ...entered }));
        else if (closes) socket.destroy();
        else socket.write(serialiseLampLine({ type: 'lamps.refused', reason: 'malformed line' }));
      });
  }).listen(toEndpoint(path));
  onTestFinished(() => void server.close());
  return received;
};

/** Connects to a driver, and returns the first report other than the lamp states. */
const connect = (path: string, intersection: Intersection) =>
  new Promise<unknown>((resolve) => {
    const identity = { node: 'n1', intersection: intersection.id, incarnation: 1 };
    const port = lampsAt({ door: { path } })(
      {
        ...identity,
        digest: digestOf(intersection),
        neededFeatures: findNeededFeatures(intersection),
      },
      {
        ready: ({ features = [], lacksFlash }) => resolve({ features, lacksFlash }),
        lost: (reason, code) => resolve({ reason, code }),
        refused: resolve,
        shown: () => {},
        input: () => {},
        accepted: () => {},
        outlived: () => {},
      },
    );
    onTestFinished(() => port.close());
  });

test('the lamp driver announces all features', async () => {
  const path = join(temporaryFolder(), 's');
  const cabinet = await openCabinet(
    { path },
    {
      intersections: [TIMED],
      clock: hostClock,
      timestamp: hostTimestamp,
      latchOf: () => memoryLatch(),
      show: () => {},
      report: () => {},
    },
  );
  onTestFinished(async () => {
    for (const driver of cabinet.drivers.values()) driver.stop(() => {});
    await cabinet.close();
  });
  expect(await connect(path, TIMED)).toEqual({
    features: [...DRIVER_FEATURES, 'flash', 'fallback', 'handover', 'keys'],
  });
});

test('a driver that announces nothing has no features, and its rejections are no error', async () => {
  const path = join(temporaryFolder(), 's');
  const received = serveMinimalDriver(path, crossing());
  expect(await connect(path, crossing())).toEqual({ features: [], lacksFlash: true });
  expect([...received]).toEqual(['lamps.features', 'lamps.enter', 'lamps.time']);
});

test('a driver that closes the connection on an unknown line is not asked again', async () => {
  const path = join(temporaryFolder(), 's');
  serveMinimalDriver(path, crossing(), { closes: true });
  const ready = vi.fn();
  const ignore = () => {};
  const port = lampsAt({ door: { path } })(
    { node: 'n1', intersection: 'crossing', incarnation: 1, digest: digestOf(crossing()) },
    {
      ready,
      lost: ignore,
      refused: ignore,
      shown: ignore,
      input: ignore,
      accepted: ignore,
      outlived: ignore,
    },
  );
  onTestFinished(() => port.close());
  await waitFor(() => expect(ready).toHaveBeenCalled());
});

test('a missing feature is reported before a different digest', async () => {
  const path = join(temporaryFolder(), 's');
  serveMinimalDriver(path, crossing());
  expect(await connect(path, TIMED)).toEqual({
    reason: expect.stringContaining('the lamp driver of crossing does not support intergreens'),
    code: 'missingFeatures',
  });
});

const NO_NETWORK: Transport = {
  open: async () => ({
    address: { host: '127.0.0.1', port: 1 },
    sendAll: () => {},
    sendOne: () => {},
    close: async () => {},
  }),
};

test('a node whose lamps announce nothing exits without a command', async () => {
  const [show, ended] = [vi.fn(), vi.fn()];
  const lamps: OpenLamps = (_, handlers) => {
    setImmediate(() => handlers.ready({ boundMs: 0 }));
    return { show, leave: () => {}, close: () => {} };
  };
  const checked = checkDistrict({ name: `features-${process.pid}`, intersections: [TIMED] });
  assert('district' in checked);
  const { district } = checked;
  const running = await runNode({ district, id: 'n1', lamps, ended, through: () => NO_NETWORK });
  await waitFor(() => expect(ended).toHaveBeenCalled()).finally(running.stop);
  expect(ended).toHaveBeenCalledWith({
    why: 'refused',
    reason: expect.stringMatching(/^n1 cannot run: .* does not support intergreens, which/),
  });
  expect(show).not.toHaveBeenCalled();
});

test('a program without a key exits at real lamps, and has a store by default', async () => {
  const [show, flash, ended, began] = [vi.fn(), vi.fn(), vi.fn(), vi.fn()];
  const lamps: OpenLamps = (_, handlers) => {
    const features = [...DRIVER_FEATURES, REAL_LAMPS];
    setImmediate(() => {
      for (const boundMs of [20, 10]) handlers.ready({ boundMs, features });
      handlers.shown({});
    });
    return { show, flash, leave: () => {}, close: () => {} };
  };
  const checked = checkDistrict({ name: `keyless-${process.pid}`, intersections: [TIMED] });
  assert('district' in checked);
  const options = { ...checked, id: 'n1', lamps, ended, began, through: () => NO_NETWORK };
  const running = await runNode(options);
  await waitFor(() => expect(ended).toHaveBeenCalled()).finally(running.stop);
  expect(ended.mock.calls).toEqual([
    [{ why: 'refused', reason: expect.stringMatching(/^n1 cannot run: a key is required/) }],
  ]);
  expect([...show.mock.calls, ...flash.mock.calls]).toEqual([]);
  await (await runNode({ ...options, data: false })).stop();
  expect(began.mock.calls.map(([, store]) => store.isVolatile === true)).toEqual([false, true]);
});

test('a line fits three greens for each signal group of the largest intersection', () => {
  const green = ['red', 'redAmber', 'green', 'greenPermissive', 'flashingGreen', 'amber'] as const;
  const untilMs = 315_360_000_000.125;
  const steps = [...green, ...green, ...green, 'red' as const].map((lamp) => ({ lamp, untilMs }));
  const ids = Array.from({ length: GROUPS_MAX }, (_, k) => `${k}`.padStart(200, '東'));
  const line = serialiseLampLine({
    type: 'lamps.sequence',
    intersection: 'crossing',
    incarnation: 1,
    counter: 1,
    notAfterMs: untilMs,
    timelines: Object.fromEntries(ids.map((id) => [id, steps])),
  });
  expect(Buffer.byteLength(line)).toBeLessThan(LAMP_LINE_BYTES_MAX);
});
